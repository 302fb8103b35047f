package dev.swarm.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds some disk space and inodes for the manager. After a failure, the manager gets them, so that
 * it can send an alert and accept the commands that free more. Calls block. Thread-safe.
 */
final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final int FILES = 16;
  private static final int FILE_BYTES = 1 << 20;
  private static final long FREE_BYTES_MIN = 8L * FILES * FILE_BYTES;

  private final Path directory;
  private boolean closed;

  DiskReserve(Path directory) {
    this.directory = directory;
  }

  /** Returns false if the disk has no room for the reserve yet. */
  synchronized boolean fill() {
    // A filesystem may store zeros in no space.
    byte[] noise = new byte[FILE_BYTES];
    new SplittableRandom().nextBytes(noise);
    try {
      for (int i = 0; i < FILES && !closed; i++) {
        if (file(i).toFile().length() < FILE_BYTES) {
          if (Files.getFileStore(directory).getUsableSpace() < FREE_BYTES_MIN) {
            return false;
          }

          Files.write(file(i), noise);
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("cannot reserve disk space for the manager", e);
      release();
      return false;
    }
  }

  synchronized void release() {
    try {
      for (int i = 0; i < FILES; i++) {
        Files.deleteIfExists(file(i));
      }
    } catch (IOException e) {
      LOG.debug("cannot release the manager's reserve of disk space", e);
    }
  }

  /** Ends all writes, so that the directory can be deleted. Keeps the reserve. */
  synchronized void close() {
    closed = true;
  }

  private Path file(int number) {
    return directory.resolve("reserve-" + number);
  }
}
