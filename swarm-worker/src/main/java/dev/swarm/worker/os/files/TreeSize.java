package dev.swarm.worker.os.files;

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
    return TreeTally.of(volume).size();
  }
}
