package dev.swarm.cli.e2e.failpoint;

import dev.swarm.host.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Copies the files of a running node as they were at one moment. */
final class DiskImage {
  private static final int ATTEMPTS_MAX = 200;

  private record FileState(Path path, long size, FileTime modified) {}

  private DiskImage() {}

  /** Repeats the copy until no file changed during it. */
  static void take(Path directory, Path image) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      delete(image);
      if (copyUnchanged(directory, image)) {
        return;
      }
    }
    throw new AssertionError("cannot copy " + directory);
  }

  private static boolean copyUnchanged(Path directory, Path image) {
    try {
      List<FileState> before = list(directory);
      for (FileState file : before) {
        Files.copy(file.path(), image.resolve(directory.relativize(file.path())));
      }
      return before.equals(list(directory));
    } catch (IOException | UncheckedIOException renamedMeanwhile) {
      return false;
    }
  }

  /** Leaves out the disk reserve, which is large and holds no data. */
  private static List<FileState> list(Path directory) throws IOException {
    List<FileState> files = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted().toList()) {
        if (!path.getFileName().toString().startsWith("reserve-")) {
          files.add(new FileState(path, Files.size(path), Files.getLastModifiedTime(path)));
        }
      }
    }
    return files;
  }

  static void restore(Path image, Path directory) {
    try {
      Path discarded = directory.resolveSibling(directory.getFileName() + ".discarded");
      Files.move(directory, discarded);
      Files.move(image, directory);
      delete(discarded);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path path) {
    try {
      FileTrees.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
