package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.ExportPlanner;
import dev.swarm.v1.ExportPause;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.BackupTools.DisturbedException;
import dev.swarm.worker.os.files.BackupCopy;
import dev.swarm.worker.os.files.FileChangedException;
import dev.swarm.worker.os.files.ParentSnapshot;
import dev.swarm.worker.os.files.StagingSize;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Copies a whole volume to staging as of one instant, with a backup's passes and pause. Blocks.
 *
 * @param cancelled whether the export has ended
 */
record ExportCopy(
    NodeVolumes volumes,
    BackupTools tools,
    Clock clock,
    Executor threads,
    String name,
    ExportPause settings,
    BooleanSupplier cancelled) {

  /** Returns the copy. The writers have resumed. */
  NodeVolumes.Staging take() throws IOException {
    for (int attempt = 1; ; attempt++) {
      NodeVolumes.Staging staging = volumes.reserve(name, 0);
      try {
        fill(staging);
        return staging;
      } catch (IOException | RuntimeException e) {
        staging.close();
        boolean disturbed = e instanceof DisturbedException || e instanceof FileChangedException;
        if (!disturbed || attempt == VolumeSaver.DISTURBED_ATTEMPTS_MAX) {
          throw withRemedy(e);
        }
      }
    }
  }

  private static IOException withRemedy(Exception failure) {
    String reason = Reason.of(failure);
    return new IOException(
        reason.endsWith(ExportPlanner.REMEDY) ? reason : reason + "; " + ExportPlanner.REMEDY,
        failure);
  }

  private void fill(NodeVolumes.Staging staging) throws IOException {
    Path data = NodeVolumes.directory(volumes.get(name));
    ParentSnapshot none = ParentSnapshot.none(staging.scratch());
    StagingSpace space = new StagingSpace(staging.scratch(), _ -> ExportPlanner.REMEDY);
    StagingSize size = StagingSize.of(data, none, NodeVolumes.parent(staging.scratch()));
    long imageBytes = space.claimInodes(name, size.inodes(), staging);
    space.claim(name, imageBytes + size.bytes());
    BackupCopy.Quota quota =
        bytes -> {
          requireNotCancelled();
          space.grow(name, imageBytes + bytes);
        };

    Path scratch = NodeVolumes.parent(staging.scratch());
    try (BackupCopy copy = new BackupCopy(data, staging.data(), scratch, none, clock, threads)) {
      LivePasses.run(
          clock,
          () -> {
            copy.livePass(quota);
            return copy.copiedMuch();
          });
      requireNotCancelled();
      pausedLastPass(copy, quota);
      copy.finish();
    }
  }

  private void requireNotCancelled() throws InterruptedIOException {
    if (cancelled.getAsBoolean()) {
      throw new InterruptedIOException("the export was cancelled");
    }
  }

  private void pausedLastPass(BackupCopy copy, BackupCopy.Quota quota) throws IOException {
    Runnable release = volumes.lock(name);
    try (BackupTools.Pause pause =
        tools.pauseWriters(
            settings.getImage(),
            Set.of(name),
            Durations.toJava(settings.getLimit()),
            lasted -> {})) {
      try {
        copy.lastPass(quota);
      } catch (IOException e) {
        pause.verify(); // explains a file that has changed
        throw e;
      }
      pause.verify();
    } finally {
      release.run();
    }
  }
}
