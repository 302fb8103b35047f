package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupGaps;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.LeftoverVolumes;
import dev.swarm.core.operation.backup.OtherHistories;
import dev.swarm.core.operation.backup.PathChecks;
import dev.swarm.core.operation.backup.RepositoryIdentity;
import dev.swarm.core.operation.backup.RepositoryMove;
import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJob.Kind;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.PathCheck;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.UnsavedData;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Does the work of one phase of a backup operation, and records its step. A new leader repeats the
 * phase, and finds the nodes' jobs again by their names.
 */
final class PhaseRun {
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
        .thenCompose(_ -> work().thenApply(done -> start));
  }

  private CompletionStage<?> work() {
    if (steps.predatesRestore(start)) {
      return failed("the swarm was restored");
    }
    return switch (steps.phase()) {
      case OPENING -> open();
      case SAVING_VOLUMES -> checkPaths().thenCompose(this::saveVolumes);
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
          restoreJobs(restores())
              .download()
              .thenCompose(done -> record(VolumeRestores.freeze(steps)));
      case INSTALLING ->
          operation.getKind() == BackupOperation.Kind.RESTORE_SWARM
              ? installAll()
              : install(restores());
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

  /**
   * Runs a job on the leader's own node. The job's name contains the state's index, so a new
   * leadership never gets the result that the node has kept from an earlier one.
   */
  private CompletionStage<BackupJobStatus> here(BackupJob.Builder job) {
    return jobs.run(
        host.self(),
        job.setName("%s/%s/%d".formatted(steps.phase(), job.getKind(), start.index())).build());
  }

  private CompletionStage<Snapshot> record(Decision<Snapshot> step) {
    return requests.submit(step);
  }

  static <R> CompletionStage<R> failed(String why) {
    return CompletableFuture.failedStage(new IOException(why));
  }

  private CompletionStage<?> open() {
    if (operation.getKind() == BackupOperation.Kind.UPDATE) {
      return RepositoryIdentity.hasMoved(operation)
          ? identify().thenCompose(this::move)
          : tryCredentials().thenCompose(done -> record(steps.updated()));
    }
    CompletionStage<String> id;
    if (isFirst() && !RepositoryIdentity.hasMoved(operation)) {
      id = here(job(Kind.CREATE)).thenCompose(done -> identify());
    } else {
      Kind opening = isFirst() ? Kind.TRY_WRITING : Kind.OPEN;
      id = identify().thenCompose(found -> here(job(opening)).thenApply(done -> found));
    }
    return id.thenCompose(found -> record(RepositoryIdentity.opened(steps, found)));
  }

  private CompletionStage<BackupJobStatus> tryCredentials() {
    return here(
        job(RepositoryMove.onlyReads(start, operation) ? Kind.TRY_READING : Kind.TRY_WRITING));
  }

  /** Returns the repository's ID, or fails if the address does not have the expected repository. */
  private CompletionStage<String> identify() {
    return here(job(Kind.IDENTIFY))
        .thenApply(BackupJobStatus::getRepositoryId)
        .thenCompose(id ->
            RepositoryIdentity.mismatch(start, operation, id)
                .map(PhaseRun::<String>failed)
                .orElse(CompletableFuture.completedStage(id)));
  }

  private CompletionStage<Snapshot> move(String id) {
    return tryCredentials()
        .thenCompose(done -> checkStructure())
        .thenCompose(check ->
            here(job(Kind.LIST))
                .thenApply(list -> new RepositoryMove(id, list.getListedMap(), check)))
        .thenCompose(move -> record(move.finish(steps)));
  }

  /**
   * Checks the repository's structure. Skipped if this swarm only reads the repository, because a
   * check writes a lock.
   */
  private CompletionStage<BackupJobStatus> checkStructure() {
    return RepositoryMove.onlyReads(start, operation)
        ? CompletableFuture.completedStage(BackupJobStatus.getDefaultInstance())
        : here(job(Kind.VERIFY));
  }

  /**
   * Has the nodes check the host paths that have no backup label, and returns the cluster state in
   * which the results are recorded.
   */
  private CompletionStage<Snapshot> checkPaths() {
    if (!PathChecks.areDue(start)) {
      return CompletableFuture.completedStage(start);
    }
    return jobs.each(
            List.copyOf(PathChecks.requests(start).entrySet()),
            request -> request.getKey().value(),
            request -> checkPathsOn(request.getKey(), request.getValue()))
        .thenApply(answers ->
            answers.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
        .thenCompose(answers -> record(PathChecks.record(steps, answers)));
  }

  /**
   * Checks one node's paths. The job gets no repository credentials, because it needs none. If it
   * fails, these paths are not saved, and the rest of the backup continues.
   */
  private CompletionStage<Map.Entry<NodeId, List<PathCheck>>> checkPathsOn(
      NodeId node, List<PathCheck> checks) {
    BackupJob.Builder job = job(Kind.CHECK_PATHS).setName("paths").clearRepository();
    return jobs.run(node, job.addAllPathChecks(checks).build())
        .thenApply(BackupJobStatus::getPathChecksList)
        .exceptionally(failure -> List.of())
        .thenApply(answers -> Map.entry(node, answers));
  }

  /**
   * Saves all groups of volumes. The groups whose tasks an earlier leader has stopped go first, so
   * that those tasks start again sooner.
   */
  private CompletionStage<?> saveVolumes(Snapshot state) {
    List<List<VolumeBackup>> groups =
        BackupCoverage.groups(state).stream()
            .sorted(Comparator.comparing(group -> !backupOf(group).holdsTasks(state)))
            .toList();
    return jobs.each(groups, group -> group.getFirst().getNodeId(), group -> save(state, group))
        .thenCompose(results -> findUnsaved().thenApply(done -> results))
        .thenCompose(results -> record(steps.volumesSaved(flatten(results))));
  }

  private CompletionStage<List<VolumeBackup>> save(Snapshot state, List<VolumeBackup> group) {
    return new GroupAttempts(
            group, () -> BackupCoverage.requiredParts(state, group), part -> backupOf(part).run())
        .run();
  }

  private GroupBackup backupOf(List<VolumeBackup> group) {
    return new GroupBackup(operation, group, requests, jobs, clock);
  }

  private CompletionStage<Snapshot> findUnsaved() {
    List<NodeId> nodes = BackupGaps.nodesToAsk(requests.snapshot());
    return jobs.each(nodes, NodeId::value, this::findUnsavedOn)
        .thenCompose(answers -> record(BackupGaps.record(steps, flatten(answers))));
  }

  /**
   * Asks a node for data that no backup saves. The job gets no repository credentials, because it
   * needs none. Its failure does not fail the backup.
   */
  private CompletionStage<List<UnsavedData>> findUnsavedOn(NodeId node) {
    BackupJob job = job(Kind.FIND_UNSAVED).setName("unsaved").clearRepository().build();
    return jobs.run(node, job)
        .thenApply(BackupJobStatus::getUnsavedList)
        .exceptionally(failure -> List.of());
  }

  private static <T> List<T> flatten(List<List<T>> lists) {
    return lists.stream().flatMap(List::stream).toList();
  }

  /**
   * Saves the cluster state. This comes after the volumes, because the saved state lists their
   * snapshots, and a restore ignores any other snapshot.
   */
  private CompletionStage<?> saveState() {
    Instant at = clock.now();
    // Records the phase again, to get a state that includes a new leader's first decision. In a
    // forced new cluster, that decision ends the backup.
    return record(steps.advance(Phase.SAVING_STATE))
        .thenCompose(state -> host.write(steps.stateToSave(state, at), stateKey()))
        .thenCompose(files -> uploadState(files, at));
  }

  private CompletionStage<Snapshot> uploadState(BackupHost.StateFiles files, Instant at) {
    BackupJob.Builder save =
        job(Kind.SAVE_DIRECTORY).setDirectory(files.directory()).setTime(Durations.toWire(at));
    return here(save)
        .thenCompose(saved -> confirm(saved.getSnapshot()))
        .thenCompose(saved -> record(steps.stateSaved(at, saved, files.lostImages())));
  }

  private CompletionStage<ResticSnapshot> confirm(ResticSnapshot saved) {
    return listAfter(saved)
        .thenCompose(listed -> {
          Optional<String> missing = BackupSteps.unlisted(operation, saved, listed);
          if (missing.isPresent()) {
            return failed(missing.get());
          }
          if (isFirst()) {
            return restoreState(saved).thenApply(done -> saved);
          }
          return CompletableFuture.completedStage(saved);
        });
  }

  /**
   * Lists the repository's snapshots. The node keeps a job's result for 30 s under the job's name,
   * so {@link #confirm} and {@link #expire} share one listing if the verification between them is
   * short. A repeated expiry gets a new listing: the name contains the run's tag, which the first
   * expiry has cleared.
   */
  private CompletionStage<Map<String, Boolean>> listAfter(ResticSnapshot savedState) {
    BackupJob.Builder list = job(Kind.LIST);
    list.setName("list/%s/%s".formatted(savedState.getId(), list.getTag()));
    return jobs.run(host.self(), list.build()).thenApply(BackupJobStatus::getListedMap);
  }

  private CompletionStage<?> restoreState(ResticSnapshot saved) {
    return host.directory()
        .thenCompose(directory ->
            here(job(Kind.RESTORE_DIRECTORY).addSnapshots(saved).setDirectory(directory))
                .thenCompose(done -> host.read(directory, stateKey())));
  }

  private CompletionStage<?> restoreImages() {
    return start.table(StoredKinds.PUSHED_IMAGES).isEmpty()
        ? CompletableFuture.completedStage(start)
        : restoreState(BackupCatalog.latest(start).orElseThrow().getState());
  }

  private CompletionStage<?> expire() {
    StoredBackup latest = BackupCatalog.latest(start).orElse(StoredBackup.getDefaultInstance());
    return listAfter(latest.getState())
        .thenCompose(this::findOtherHistories)
        .thenCompose(others -> record(others.expire(steps)))
        .thenCompose(this::forgetExpired);
  }

  private CompletionStage<OtherHistories> findOtherHistories(Map<String, Boolean> listed) {
    CompletionStage<List<StoredBackup>> states =
        OtherHistories.mayExist(start, listed)
            ? here(job(Kind.LIST_STATES)).thenApply(BackupJobStatus::getStatesList)
            : CompletableFuture.completedStage(List.of());
    return states.thenCompose(
        saved -> readStates(new OtherHistories(start, listed, saved, clock.now())));
  }

  private CompletionStage<OtherHistories> readStates(OtherHistories others) {
    Optional<Listed> next = others.next();
    if (next.isEmpty()) {
      return CompletableFuture.completedStage(others);
    }
    return readState(next.get().snapshot())
        .thenApply(Optional::of)
        .exceptionally(failure -> Optional.empty())
        .thenCompose(state -> {
          others.add(next.get(), state);
          return readStates(others);
        });
  }

  private CompletionStage<Snapshot> readState(ResticSnapshot saved) {
    BackupJob.Builder restore =
        job(Kind.RESTORE_STATE)
            .addSnapshots(saved)
            .setName("state/%s/%d".formatted(saved.getId(), start.index()));
    return host.directory()
        .thenCompose(directory ->
            jobs.run(host.self(), restore.setDirectory(directory).build())
                .thenCompose(done -> host.read(directory, stateKey())));
  }

  private CompletionStage<Snapshot> forgetExpired(Snapshot state) {
    List<String> expired = BackupCatalog.plan(state).getExpiredSnapshotsList();
    if (expired.isEmpty()) {
      return record(steps.expired(false));
    }
    BackupJob.Builder forget = job(Kind.FORGET);
    expired.forEach(id -> forget.addSnapshotsBuilder().setId(id));
    return here(forget).thenCompose(result -> record(steps.expired(result.getLocked())));
  }

  private List<VolumeRestore> restores() {
    return operation.getWork().getRestoresList();
  }

  private RestoreJobs restoreJobs(List<VolumeRestore> restores) {
    return new RestoreJobs(
        VolumeRestores.jobs(start, operation, UnfinishedInstalls.marked(start, restores)),
        jobs,
        clock);
  }

  private CompletionStage<Snapshot> install(List<VolumeRestore> restores) {
    return restoreJobs(restores)
        .install(() -> VolumeRestores.isQuiet(requests.snapshot(), operation.getId()))
        .thenCompose(kept -> record(VolumeRestores.installed(steps, restores, kept)));
  }

  private CompletionStage<?> moveLeftoversAside() {
    return jobs.each(
        LeftoverVolumes.of(requests.snapshot(), operation),
        volumes -> volumes.getFirst().getNodeId(),
        this::moveAside);
  }

  private CompletionStage<Snapshot> moveAside(List<VolumeRestore> volumes) {
    NodeId node = new NodeId(volumes.getFirst().getNodeId());
    BackupJob.Builder move =
        job(Kind.RESTORE_VOLUMES).setName("leftovers").addAllRestores(volumes).setInstall(true);
    return jobs.run(node, move.build())
        .thenCompose(status -> record(LeftoverVolumes.moved(steps, volumes, status.getKeptList())));
  }

  /** Restores each volume on its own, so that one failure does not stop the others. */
  private CompletionStage<?> installAll() {
    return jobs.each(restores(), VolumeRestore::getNodeId, this::tryInstalling)
        .thenCompose(errors -> moveLeftoversAside().thenCompose(done -> endInstalling(errors)));
  }

  /** Restores one volume, and returns the error message if that fails. */
  private CompletionStage<Optional<String>> tryInstalling(VolumeRestore restore) {
    String prefix = "cannot restore %s: ".formatted(HostData.describe(restore.getName()));
    return install(List.of(restore))
        .thenApply(done -> Optional.<String>empty())
        .exceptionally(failure -> Optional.of(prefix + Reason.of(failure)));
  }

  private CompletionStage<Snapshot> endInstalling(List<Optional<String>> errors) {
    List<String> failures = errors.stream().flatMap(Optional::stream).toList();
    if (failures.isEmpty()) {
      return record(steps.advance(Phase.RESUMING));
    }
    return failed(
        BackupSteps.summary(failures)
            + "; repeat the command, or start the other tasks with 'swarm restore --finish'");
  }
}
