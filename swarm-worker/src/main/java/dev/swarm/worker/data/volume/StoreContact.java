package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.VolumeBackup;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the job that has just used the store, so that the operation's next job need not start
 * restic only to find the store reachable. Thread-safe.
 */
final class StoreContact {
  private static final Duration RECENT = Duration.ofSeconds(5);

  private final Clock clock;
  private @Nullable BackupJob last;
  private long endedNanos;

  StoreContact(Clock clock) {
    this.clock = clock;
  }

  synchronized void jobSucceeded(BackupJob job, BackupJobStatus result) {
    boolean opened = job.getKind() == BackupJob.Kind.OPEN || job.getKind() == BackupJob.Kind.CREATE;
    if (opened || result.getVolumesList().stream().anyMatch(VolumeBackup::hasSnapshot)) {
      last = job;
      endedNanos = clock.nanoTime();
    }
  }

  /**
   * Whether a job of the same operation has just reached the same repository. Each contact is used
   * only once, because the job that relies on it may find the store gone.
   */
  synchronized boolean takeRecent(BackupJob job) {
    BackupJob previous = last;
    last = null;
    return previous != null
        && previous.getOperationId().equals(job.getOperationId())
        && previous.getRepository().equals(job.getRepository())
        && clock.nanoTime() - endedNanos < RECENT.toNanos();
  }
}
