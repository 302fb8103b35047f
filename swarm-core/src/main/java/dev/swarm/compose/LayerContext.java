package dev.swarm.compose;

import dev.swarm.core.port.Reason;
import dev.swarm.host.internal.LargeTemporaryFiles;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.TarEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The context of a build that adds one layer to an image for each of a service's mounts. */
record LayerContext(String base, List<ProjectBinds.Embedded> parts, LocalBinds binds) {
  void write(OutputStream out) throws IOException {
    TarEncoder tar = new TarEncoder(out, false);
    StringBuilder lines = new StringBuilder("FROM " + base);
    for (int i = 0; i < parts.size(); i++) {
      Path source = parts.get(i).source();
      // ADD extracts an archive, and keeps its owners and links.
      lines.append(
          (Files.isDirectory(source)
                  ? "\nADD [\"part%d\", \"%s/\"]"
                  : "\nCOPY [\"part%d\", \"%s\"]")
              .formatted(i, parts.get(i).target().replaceAll("[\"\\\\]", "\\\\$0")));
    }
    byte[] dockerfile = lines.toString().getBytes(StandardCharsets.UTF_8);
    // Docker recognizes an archive only if its first member has no pax header.
    tar.add(Entry.of("Dockerfile", Entry.Kind.FILE, dockerfile.length), dockerfile);
    for (int i = 0; i < parts.size(); i++) {
      Path source = parts.get(i).source();
      if (Files.isDirectory(source)) {
        addArchive("part" + i, source, binds.volumesBelow(source), tar);
      } else {
        LocalTree.archive(source, "part" + i, List.of(), tar);
      }
    }
    tar.finish();
  }

  /** An archive's size precedes it in the context, so it goes through a file. */
  private static void addArchive(
      String name, Path directory, List<Path> emptied, TarEncoder context) throws IOException {
    Path file = LargeTemporaryFiles.create("swarm-layer", ".tar");
    try {
      try (OutputStream out = Files.newOutputStream(file)) {
        TarEncoder tar = new TarEncoder(out, false);
        LocalTree.archive(directory, "", emptied, tar);
        tar.finish();
      } catch (IOException e) {
        // As such an exception, it counts as the cause of the build's failure.
        throw e instanceof FileSystemException
            ? e
            : new FileSystemException(null, null, Reason.of(LargeTemporaryFiles.explain(e)));
      }
      LocalTree.archive(file, name, List.of(), context);
    } finally {
      Files.delete(file);
    }
  }
}
