package dev.swarm.manager.backup;

import dev.swarm.core.backup.BackupCoverage;
import dev.swarm.core.backup.BackupSteps;
import dev.swarm.core.backup.BackupStop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.move.VolumeOperations;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Snapshot;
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

  String nodeId() {
    return group.getFirst().getNodeId();
  }

  boolean holdsTasks(Snapshot state) {
    return stop.hold(state).isPresent();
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
    return send(job(Kind.SAVE_VOLUMES, prefix))
        .thenCompose(
            status -> {
              List<VolumeBackup> results =
                  BackupCoverage.results(
                      group, status, Durations.toJava(operation.getStartedAt()), clock.now());
              return isFirst() && status.getPausedHealthCheck()
                  ? requests
                      .submit(BackupSteps.of(operation).pausedHealthCheck(results))
                      .thenApply(done -> results)
                  : CompletableFuture.completedStage(results);
            });
  }

  /** No task stops before the node has restic's image and reaches the store. */
  private CompletionStage<List<VolumeBackup>> saveStopped() {
    return send(job(Kind.OPEN, "open"))
        .thenCompose(done -> requests.submit(stop.begin()))
        .thenCompose(
            state ->
                stop.hold(state)
                    .map(this::saveHeld)
                    .orElseGet(() -> PhaseRun.failed(stop.obstacle(state).orElse(RELEASED))));
  }

  /** The job is named after the hold, because its result counts only if one hold spans it. */
  private CompletionStage<List<VolumeBackup>> saveHeld(VolumeOperation hold) {
    long deadline = clock.nanoTime() + STOP_LIMIT.toNanos();
    return jobs.until(
            () ->
                Optional.of("waiting for the tasks to stop")
                    .filter(
                        text ->
                            holdsTasks(requests.snapshot())
                                && !isQuiet(hold)
                                && clock.nanoTime() - deadline < 0))
        .thenCompose(
            done ->
                isQuiet(hold)
                    ? save("save-" + hold.meta().version())
                    : PhaseRun.failed("its tasks did not stop"))
        .thenApply(
            results ->
                holdsTasks(requests.snapshot()) ? results : BackupCoverage.failed(group, RELEASED));
  }

  private boolean isQuiet(VolumeOperation hold) {
    return VolumeOperations.isQuiet(requests.snapshot(), hold);
  }

  private CompletionStage<List<VolumeBackup>> tryRestoring(List<VolumeBackup> results) {
    BackupJob.Builder trial = job(Kind.TRY_VOLUMES, "try");
    results.stream()
        .filter(VolumeBackup::hasSnapshot)
        .forEach(volume -> trial.addRestoresBuilder().setName(volume.getName()).setBackup(volume));
    return trial.getRestoresCount() == 0
        ? CompletableFuture.completedStage(results)
        : send(trial)
            .handle(
                (done, failure) ->
                    failure == null
                        ? results
                        : BackupCoverage.failed(
                            group, "the trial restore failed: " + Reason.of(failure)));
  }
}
