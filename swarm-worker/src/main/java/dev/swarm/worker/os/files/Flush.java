package dev.swarm.worker.os.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * A flush of a file system. After it, any write changes the ctime of a settled file, which is one
 * that last changed at least {@link #SETTLED_AGE} before the flush. See {@link FileStamps}.
 */
record Flush(long device, Instant start) {
  /**
   * The age from which a ctime can be trusted. File times are coarse, so a second write soon after
   * the first can leave the ctime unchanged. A recent ctime may also belong to a write that is
   * still in progress.
   */
  static final Duration SETTLED_AGE = Duration.ofSeconds(2);

  /**
   * Flushes a volume's file system. Returns empty if the flush fails, or if stamps cannot be
   * trusted on that kind of file system.
   */
  static Optional<Flush> of(Path volume, InstantSource clock) throws IOException {
    try (Descriptor root = Descriptor.root(volume)) {
      if (!FileStamps.trusts(root)) {
        return Optional.empty();
      }
      Flush flush = new Flush(root.status().device(), clock.instant());
      root.syncFileSystem();
      return Optional.of(flush);
    } catch (Linux.Failure e) {
      // The copy continues without stamps, so that a volume can be moved off a failing disk.
      return Optional.empty();
    }
  }

  /** Whether any write after this flush changes the file's ctime. */
  boolean covers(Status file) {
    return file.device() == device && settledAt(file).isBefore(start);
  }

  static Instant settledAt(Status file) {
    return file.changedAt().plus(SETTLED_AGE);
  }
}
