package dev.swarm.worker.os.files;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The content of a directory, as restic counts it: each name of a regular file is a file, and the
 * directory itself does not count.
 */
public record TreeCount(long files, long directories, long bytes) {
  public static TreeCount of(Path directory) throws IOException {
    return TreeTally.of(directory).count();
  }

  public TreeCount plus(TreeCount other) {
    return new TreeCount(files + other.files, directories + other.directories, bytes + other.bytes);
  }

  @Override
  public String toString() {
    return "%d files with %d bytes in %d directories".formatted(files, bytes, directories);
  }
}
