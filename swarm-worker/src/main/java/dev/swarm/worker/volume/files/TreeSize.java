package dev.swarm.worker.volume.files;

import dev.swarm.worker.volume.files.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The size of a volume's content.
 *
 * @param files the number of names, including directories and links; 0 for an empty volume
 * @param bytes the space on disk, without holes, and with each hard-linked file counted once
 */
public record TreeSize(long files, long bytes) {
  /** Measures a volume, which a task may be writing to. */
  public static TreeSize of(Path volume) throws IOException {
    long[] sums = new long[2];
    TreeWalker.list(
        volume,
        (entry, source) -> {
          if (!entry.path().isEmpty()) {
            sums[0]++;
            sums[1] += entry.kind() == Kind.HARD_LINK ? 0 : source.allocatedBytes();
          }
        });
    return new TreeSize(sums[0], sums[1]);
  }
}
