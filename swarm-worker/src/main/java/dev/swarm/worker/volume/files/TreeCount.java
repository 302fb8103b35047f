package dev.swarm.worker.volume.files;

import dev.swarm.host.tar.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The content of a directory, as restic counts it: each name of a regular file is a file, and the
 * directory itself does not count.
 */
public record TreeCount(long files, long directories, long bytes) {
  public static TreeCount of(Path directory) throws IOException {
    return unchangedSince(directory, Instant.MAX);
  }

  /** Counts only the entries that no program has created or changed since {@code time}. */
  public static TreeCount unchangedSince(Path directory, Instant time) throws IOException {
    long[] sums = new long[3];
    TreeWalker.list(
        directory,
        (entry, source) -> {
          if (!Instant.EPOCH.plusNanos(source.status().changeNanos()).isBefore(time)) {
            return;
          }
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
