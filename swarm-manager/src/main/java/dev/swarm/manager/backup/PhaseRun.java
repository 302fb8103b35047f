package dev.swarm.manager.backup;

import dev.swarm.core.backup.BackupCatalog;
import dev.swarm.core.backup.BackupCoverage;
import dev.swarm.core.backup.BackupSteps;
import dev.swarm.core.backup.LeftoverVolumes;
import dev.swarm.core.backup.SwarmRecovery;
import dev.swarm.core.backup.VolumeRestores;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJob.Kind;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Does the work of one phase of a backup operation, and records its step. A new leader repeats the
 * phase, and finds the nodes' jobs again by their names.
 */
final class PhaseRun {
  private static final Duration LEASE_RENEWAL = Duration.ofSeconds(5);

  private final BackupOperation operation;
  private final BackupSteps steps;
  private final Snapshot start;
  private final Requests requests;
  private final BackupHost host;
  private final Clock clock;
  private final JobPoller jobs;

  PhaseRun(
      BackupOperation operation,
      Snapshot start,
      Requests requests,
      BackupHost host,
      EventLoop events,
      Clock clock) {
    this.operation = operation;
    this.start = start;
    this.requests = requests;
    this.host = host;
    this.clock = clock;
    steps = BackupSteps.of(operation);
    jobs = new JobPoller(requests::snapshot, host, events, clock);
  }

  BackupSteps steps() {
    return steps;
  }

  void cancel() {
    jobs.cancel();
  }

  String progress() {
    String details = jobs.progress();
    return details.isEmpty() ? activity() : details;
  }

  private String activity() {
    return switch (steps.phase()) {
      case OPENING -> "opening the repository";
      case SAVING_VOLUMES -> "saving the volumes";
      case SAVING_STATE -> "saving the state and the pushed images";
      case VERIFYING -> "verifying the repository";
      case EXPIRING -> "removing expired backups";
      case RESTORING_IMAGES -> "restoring the pushed images";
      case AWAITING_NODES, REPLACING_NODES -> "replacing the lost nodes";
      case DOWNLOADING, INSTALLING -> "restoring the volumes";
      case RESUMING -> "resuming orchestration";
      case DONE, FAILED, UNRECOGNIZED -> "";
    };
  }

  CompletionStage<?> start() {
    return CompletableFuture.completedStage(start)
        .thenCompose(unused -> work().thenApply(done -> start));
  }

  private CompletionStage<?> work() {
    if (steps.predatesRestore(start)) {
      return failed("the swarm was restored");
    }
    return switch (steps.phase()) {
      case OPENING ->
          here(job(isFirst() ? Kind.CREATE : Kind.OPEN))
              .thenCompose(done -> record(steps.advance(Phase.SAVING_VOLUMES)));
      case SAVING_VOLUMES ->
          jobs.each(
                  BackupCoverage.groups(start),
                  group -> group.getFirst().getNodeId(),
                  this::saveGroup)
              .thenCompose(
                  groups ->
                      record(steps.volumesSaved(groups.stream().flatMap(List::stream).toList())));
      case SAVING_STATE -> saveState();
      case VERIFYING ->
          here(job(Kind.VERIFY).setPart(BackupSteps.partToVerify(start, operation)))
              .thenCompose(result -> record(steps.verified(result)));
      case EXPIRING -> expire();
      case RESTORING_IMAGES ->
          restoreImages().thenCompose(done -> record(steps.advance(Phase.AWAITING_NODES)));
      case AWAITING_NODES ->
          jobs.until(() -> SwarmRecovery.awaited(requests.snapshot(), operation))
              .thenCompose(done -> record(SwarmRecovery.mapNodes(steps)));
      case REPLACING_NODES -> record(SwarmRecovery.replaceNode(steps));
      case DOWNLOADING ->
          restore(restores(), false).thenCompose(done -> record(VolumeRestores.freeze(steps)));
      case INSTALLING ->
          operation.getKind() == BackupOperation.Kind.RESTORE_SWARM ? installAll() : installGroup();
      case RESUMING -> host.resume();
      case DONE, FAILED, UNRECOGNIZED -> failed("the leader does not know this phase");
    };
  }

  private boolean isFirst() {
    return operation.getKind() == BackupOperation.Kind.ENABLE;
  }

  private String stateKey() {
    return BackupSteps.target(start, operation).getStateKey();
  }

  private BackupJob.Builder job(Kind kind) {
    return BackupSteps.job(start, operation).toBuilder().setKind(kind);
  }

  /** Runs a job on the leader's node. Its result is never that of an earlier leadership's job. */
  private CompletionStage<BackupJobStatus> here(BackupJob.Builder job) {
    return jobs.run(
        host.self(),
        job.setName("%s/%s/%d".formatted(steps.phase(), job.getKind(), start.index())).build());
  }

  private CompletionStage<Snapshot> record(Decision<Snapshot> step) {
    return requests.submit(step);
  }

  private static <R> CompletionStage<R> failed(String why) {
    return CompletableFuture.failedStage(new IOException(why));
  }

  private CompletionStage<List<VolumeBackup>> saveGroup(List<VolumeBackup> group) {
    VolumeBackup first = group.getFirst();
    if (!first.getError().isEmpty()) {
      return CompletableFuture.completedStage(group);
    }
    String names = group.stream().map(VolumeBackup::getName).collect(Collectors.joining("/"));
    return jobs.run(
            new NodeId(first.getNodeId()),
            job(Kind.SAVE_VOLUMES).setName("save/" + names).addAllVolumes(group).build())
        .handle(
            (status, failure) ->
                failure != null
                    ? BackupCoverage.failed(group, Reason.of(failure))
                    : BackupCoverage.results(
                        group, status, Durations.toJava(operation.getStartedAt()), clock.now()));
  }

  /** The state comes last, because it lists the snapshots that count. */
  private CompletionStage<?> saveState() {
    Instant at = clock.now();
    return (isFirst() ? tryVolumes() : CompletableFuture.completedStage(at))
        // Waits for a new leader's first decision, which ends the backup in a forced new cluster.
        .thenCompose(done -> record(steps.advance(Phase.SAVING_STATE)))
        .thenCompose(state -> host.write(steps.stateToSave(state, at), stateKey()))
        .thenCompose(
            files ->
                here(job(Kind.SAVE_DIRECTORY)
                        .setDirectory(files.directory())
                        .setTime(Durations.toWire(at)))
                    .thenCompose(saved -> confirm(saved.getSnapshot()))
                    .thenCompose(saved -> record(steps.stateSaved(at, saved, files.lostImages()))));
  }

  private CompletionStage<ResticSnapshot> confirm(ResticSnapshot saved) {
    return here(job(Kind.LIST))
        .thenCompose(
            listing ->
                BackupSteps.unlisted(operation, saved, listing.getListedMap())
                    .map(PhaseRun::<ResticSnapshot>failed)
                    .orElseGet(
                        () ->
                            isFirst()
                                ? restoreState(saved).thenApply(done -> saved)
                                : CompletableFuture.completedStage(saved)));
  }

  private CompletionStage<?> tryVolumes() {
    return jobs.each(
        operation.getWork().getSavedList().stream().filter(VolumeBackup::hasSnapshot).toList(),
        VolumeBackup::getNodeId,
        volume ->
            jobs.run(
                new NodeId(volume.getNodeId()),
                job(Kind.TRY_VOLUMES)
                    .setName("try/" + volume.getName())
                    .addRestores(
                        VolumeRestore.newBuilder().setName(volume.getName()).setBackup(volume))
                    .build()));
  }

  private CompletionStage<?> restoreState(ResticSnapshot saved) {
    return host.directory()
        .thenCompose(
            directory ->
                here(job(Kind.RESTORE_DIRECTORY).addSnapshots(saved).setDirectory(directory))
                    .thenCompose(done -> host.read(directory, stateKey())));
  }

  private CompletionStage<?> restoreImages() {
    return start.table(StoredKinds.PUSHED_IMAGES).isEmpty()
        ? CompletableFuture.completedStage(start)
        : restoreState(BackupCatalog.latest(start).orElseThrow().getState());
  }

  private CompletionStage<?> expire() {
    return here(job(Kind.LIST))
        .thenCompose(listing -> record(steps.expire(listing.getListedMap())))
        .thenCompose(
            state -> {
              BackupJob.Builder forget = job(Kind.FORGET);
              BackupCatalog.plan(state)
                  .getExpiredSnapshotsList()
                  .forEach(id -> forget.addSnapshotsBuilder().setId(id));
              return forget.getSnapshotsCount() == 0
                  ? CompletableFuture.completedStage(BackupJobStatus.getDefaultInstance())
                  : here(forget);
            })
        .thenCompose(result -> record(steps.expired(result.getLocked())));
  }

  private List<VolumeRestore> restores() {
    return operation.getWork().getRestoresList();
  }

  private CompletionStage<BackupJobStatus> restore(List<VolumeRestore> group, boolean install) {
    VolumeRestore first = group.getFirst();
    return jobs.run(
        new NodeId(first.getNodeId()),
        job(Kind.RESTORE_VOLUMES)
            .setName("restore/" + first.getName())
            .addAllRestores(UnfinishedInstalls.marked(start, group))
            .setInstall(install)
            .build());
  }

  private CompletionStage<Snapshot> install(List<VolumeRestore> group) {
    return restore(group, true)
        .thenCompose(
            status -> record(VolumeRestores.installed(steps, group, status.getKeptList())));
  }

  /** Keeps asking for the job while the tasks stop, so that the node keeps the download. */
  private CompletionStage<Snapshot> installGroup() {
    long until = clock.nanoTime() + LEASE_RENEWAL.toNanos();
    BooleanSupplier quiet = () -> VolumeRestores.isQuiet(requests.snapshot(), operation.getId());
    return jobs.until(
            () ->
                Optional.of("waiting for the tasks to stop")
                    .filter(text -> !quiet.getAsBoolean() && clock.nanoTime() - until < 0))
        .thenCompose(
            done ->
                quiet.getAsBoolean()
                    ? install(restores())
                    : restore(restores(), false).thenCompose(status -> installGroup()));
  }

  private CompletionStage<?> moveLeftoversAside() {
    return jobs.each(
        LeftoverVolumes.of(requests.snapshot(), operation),
        volumes -> volumes.getFirst().getNodeId(),
        volumes ->
            jobs.run(
                    new NodeId(volumes.getFirst().getNodeId()),
                    job(Kind.RESTORE_VOLUMES)
                        .setName("leftovers")
                        .addAllRestores(volumes)
                        .setInstall(true)
                        .build())
                .thenCompose(
                    status -> record(LeftoverVolumes.moved(steps, volumes, status.getKeptList()))));
  }

  /** One volume's failure does not keep the others from being restored. */
  private CompletionStage<?> installAll() {
    return jobs.each(
            restores(),
            VolumeRestore::getNodeId,
            restore ->
                install(List.of(restore))
                    .handle(
                        (done, failure) ->
                            Stream.ofNullable(failure)
                                .map(
                                    cause ->
                                        "cannot restore volume %s: %s"
                                            .formatted(restore.getName(), Reason.of(cause)))
                                .toList()))
        .thenCompose(results -> moveLeftoversAside().thenApply(done -> results))
        .thenCompose(
            results -> {
              List<String> failures = results.stream().flatMap(List::stream).toList();
              return failures.isEmpty()
                  ? record(steps.advance(Phase.RESUMING))
                  : failed(
                      BackupSteps.summary(failures)
                          + "; repeat the command, or start the other tasks with 'swarm restore"
                          + " --finish'");
            });
  }
}
