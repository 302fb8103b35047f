package dev.swarm.worker.volume.files;

import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The size of a volume's content.
 *
 * @param files the number of names, including directories and links; 0 for an empty volume
 * @param bytes the space on disk, without holes, and with each hard-linked file counted once
 * @param lastWrite the newest modification time, in seconds since 1970
 */
public record TreeSize(long files, long bytes, long lastWrite) {
  /** Measures a volume, which a task may be writing to. */
  public static TreeSize of(Path volume) throws IOException {
    long[] sums = new long[3];
    TreeWalker.list(
        volume,
        (entry, source) -> {
          if (!entry.path().isEmpty()) {
            sums[0]++;
            sums[2] = Math.max(sums[2], entry.seconds());
            sums[1] += entry.kind() == Kind.HARD_LINK ? 0 : source.allocatedBytes();
          }
        });
    return new TreeSize(sums[0], sums[1], sums[2]);
  }
}
