package dev.swarm.worker.os.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** A flush of a file system, after which {@link FileStamps} reveal writes to its settled files. */
record Flush(long device, Instant start) {
  /** A newer ctime may be shared by a later write, or belong to a write that is in progress. */
  static final Duration SETTLED_AGE = Duration.ofSeconds(2);

  /** Flushes a volume's file system. Returns empty if its stamps prove nothing. */
  static Optional<Flush> of(Path volume, InstantSource clock) throws IOException {
    try (Descriptor root = Descriptor.root(volume)) {
      if (!FileStamps.trusts(root)) {
        return Optional.empty();
      }
      Flush flush = new Flush(root.status().device(), clock.instant());
      root.syncFileSystem();
      return Optional.of(flush);
    } catch (Linux.Failure e) {
      return Optional.empty(); // a volume must be able to leave a disk that fails writes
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
