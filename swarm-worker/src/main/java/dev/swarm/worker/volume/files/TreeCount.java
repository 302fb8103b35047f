package dev.swarm.worker.volume.files;

import dev.swarm.host.tar.Entry;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The content of a directory, as restic counts it: each name of a regular file is a file, and the
 * directory itself does not count.
 */
public record TreeCount(long files, long directories, long bytes) {
  public static TreeCount of(Path directory) throws IOException {
    long[] sums = new long[3];
    TreeWalker.list(
        directory,
        (entry, source) -> {
          Entry.Kind kind = source.status().kind();
          if (kind == Entry.Kind.FILE) {
            sums[0]++;
            sums[2] += source.status().size();
          } else if (kind == Entry.Kind.DIRECTORY && !entry.path().isEmpty()) {
            sums[1]++;
          }
        });
    return new TreeCount(sums[0], sums[1], sums[2]);
  }

  @Override
  public String toString() {
    return "%d files with %d bytes in %d directories".formatted(files, bytes, directories);
  }
}
