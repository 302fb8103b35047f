package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupStop;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJob.Kind;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.VolumeBackup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Backs up one group of volumes on its node. A failure of the node's jobs costs only this group.
 */
final class GroupBackup {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(15);
  private static final String RELEASED = "the stop of its tasks was cancelled";

  private final BackupOperation operation;
  private final List<VolumeBackup> group;
  private final Requests requests;
  private final JobPoller jobs;
  private final Clock clock;
  private final BackupStop stop;

  GroupBackup(
      BackupOperation operation,
      List<VolumeBackup> group,
      Requests requests,
      JobPoller jobs,
      Clock clock) {
    this.operation = operation;
    this.group = group;
    this.requests = requests;
    this.jobs = jobs;
    this.clock = clock;
    stop = new BackupStop(BackupSteps.of(operation), group);
  }

  private String nodeId() {
    return group.getFirst().getNodeId();
  }

  boolean holdsTasks(Snapshot state) {
    return stop.freeze(state).isPresent();
  }

  /** Returns each volume with its snapshot or its error. */
  CompletionStage<List<VolumeBackup>> run() {
    if (!group.getFirst().getError().isEmpty()) {
      return CompletableFuture.completedStage(group);
    }
    CompletionStage<List<VolumeBackup>> saved =
        stop.isNeeded()
            ? saveStopped()
                .exceptionally(this::failed)
                .thenCompose(results -> requests.submit(stop.end()).thenApply(done -> results))
            : save("save").exceptionally(this::failed);
    return isFirst() ? saved.thenCompose(this::tryRestoring) : saved;
  }

  private boolean isFirst() {
    return operation.getKind() == BackupOperation.Kind.ENABLE;
  }

  private List<VolumeBackup> failed(Throwable failure) {
    return BackupCoverage.failed(group, Reason.of(failure));
  }

  private BackupJob.Builder job(Kind kind, String prefix) {
    String names = group.stream().map(VolumeBackup::getName).collect(Collectors.joining("/"));
    return BackupSteps.job(requests.snapshot(), operation).toBuilder()
        .setKind(kind)
        .setName(prefix + "/" + names)
        .addAllVolumes(group);
  }

  private CompletionStage<BackupJobStatus> send(BackupJob.Builder job) {
    return jobs.run(new NodeId(nodeId()), job.build());
  }

  private CompletionStage<List<VolumeBackup>> save(String prefix) {
    return send(job(Kind.SAVE_VOLUMES, prefix)).thenCompose(this::readResults);
  }

  private CompletionStage<List<VolumeBackup>> readResults(BackupJobStatus status) {
    List<VolumeBackup> results =
        BackupCoverage.results(
            group, status, Durations.toJava(operation.getStartedAt()), clock.now());
    if (!isFirst() || !status.getPausedHealthCheck()) {
      return CompletableFuture.completedStage(results);
    }
    return requests
        .submit(BackupSteps.of(operation).pausedHealthCheck(results))
        .thenApply(done -> results);
  }

  /** No task stops before the node has restic's image and reaches the store. */
  private CompletionStage<List<VolumeBackup>> saveStopped() {
    return send(job(Kind.OPEN, "open"))
        .thenCompose(done -> requests.submit(stop.begin()))
        .thenCompose(this::saveOnceStopped);
  }

  private CompletionStage<List<VolumeBackup>> saveOnceStopped(Snapshot state) {
    VolumeOperation freeze = stop.freeze(state).orElse(null);
    if (freeze == null) {
      return PhaseRun.failed(stop.obstacle(state).orElse(RELEASED));
    }
    long deadline = clock.nanoTime() + STOP_LIMIT.toNanos();
    return jobs.until(() -> waitReason(freeze, deadline)).thenCompose(done -> saveFrozen(freeze));
  }

  private Optional<String> waitReason(VolumeOperation freeze, long deadline) {
    boolean waits =
        holdsTasks(requests.snapshot()) && !isQuiet(freeze) && clock.nanoTime() - deadline < 0;
    return waits ? Optional.of("waiting for the tasks to stop") : Optional.empty();
  }

  /**
   * Saves the group while its tasks are stopped. The job's name contains the version of that stop,
   * because a result counts only if the tasks were stopped without a break during the whole job.
   */
  private CompletionStage<List<VolumeBackup>> saveFrozen(VolumeOperation freeze) {
    if (!isQuiet(freeze)) {
      return PhaseRun.failed("its tasks did not stop");
    }
    return save("save-" + freeze.meta().version())
        .thenApply(results ->
            holdsTasks(requests.snapshot()) ? results : BackupCoverage.failed(group, RELEASED));
  }

  private boolean isQuiet(VolumeOperation freeze) {
    return VolumeOperations.isQuiet(requests.snapshot(), freeze);
  }

  private CompletionStage<List<VolumeBackup>> tryRestoring(List<VolumeBackup> results) {
    BackupJob.Builder trial = job(Kind.TRY_VOLUMES, "try");
    results.stream()
        .filter(VolumeBackup::hasSnapshot)
        .forEach(volume -> trial.addRestoresBuilder().setName(volume.getName()).setBackup(volume));
    if (trial.getRestoresCount() == 0) {
      return CompletableFuture.completedStage(results);
    }
    return send(trial).handle((done, failure) -> failure == null ? results : trialFailed(failure));
  }

  private List<VolumeBackup> trialFailed(Throwable failure) {
    return BackupCoverage.failed(group, "the trial restore failed: " + Reason.of(failure));
  }
}
