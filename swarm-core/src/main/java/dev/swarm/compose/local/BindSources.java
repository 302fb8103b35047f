package dev.swarm.compose.local;

import java.nio.file.Path;
import java.util.List;

/** The sources of a project's bind mounts on the client. */
public interface BindSources {
  /** The name of a single file in its volume. */
  String FILE_IN_VOLUME = "file";

  Path projectDirectory();

  /** Whether the source is a single file with a volume. */
  boolean isFile(Path source);

  /** Returns the sources inside a directory that are not sent with it. */
  List<Path> volumesBelow(Path directory);
}
