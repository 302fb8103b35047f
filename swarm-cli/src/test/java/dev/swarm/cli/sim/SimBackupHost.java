package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.BackupFailure;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.RunHistory;
import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.operation.backup.BackupHost;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.PathCheck;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs the real BackupRunner's jobs on the simulated engines, with a repository in memory. Any job
 * can take a while, or fail.
 */
record SimBackupHost(Simulation simulation, Requests control, Repository repository)
    implements BackupHost {
  /** The snapshots, which outlive every manager. */
  static final class Repository {
    private record Saved(String tag, Set<Container.Write> writes) {}

    private final Map<String, Saved> snapshots = new TreeMap<>();

    /** The states that leaders have written; a directory's name is its index here. */
    private final List<Snapshot> directories = new ArrayList<>();

    private final NavigableMap<String, Snapshot> states = new TreeMap<>();
    private final SimRandom random;
    private int count;
    Predicate<SimRandom> fails = dice -> dice.oneIn(60);
    Predicate<SimRandom> failsBetweenVolumes = dice -> dice.oneIn(3);
    List<MachinePast> pasts = List.of(MachinePast.values());

    Repository(long seed) {
      random = SimRandom.of(seed + 1);
    }

    MachinePast nextPast() {
      return pasts.get(random.below(pasts.size()));
    }

    /** Returns the newest state, as a restore opens it with its recovery file. */
    Snapshot open() {
      if (states.isEmpty()) {
        throw SimClient.refusal("the repository has no backup");
      }
      Snapshot state = states.lastEntry().getValue();
      RecoveryKeys keys =
          RecoveryKeys.newBuilder()
              .setRepository(
                  BackupSteps.job(state, BackupOperation.getDefaultInstance()).getRepository())
              .build();
      try {
        return SwarmRecovery.opened(
            state, ResticSnapshot.newBuilder().setId(states.lastKey()).build(), keys);
      } catch (RejectedException e) {
        throw new AssertionError(e);
      }
    }

    private ResticSnapshot save(String tag, Set<Container.Write> writes) {
      String id = "%020x".formatted(++count);
      snapshots.put(id, new Saved(tag, Set.copyOf(writes)));
      return ResticSnapshot.newBuilder().setId(id).build();
    }
  }

  /** Tells the invariants that a restore's step is the operator's decision. */
  Requests requests() {
    return new Requests() {
      @Override
      public Snapshot snapshot() {
        return control.snapshot();
      }

      @Override
      public <R> CompletionStage<R> submit(Decision<R> step) {
        return control.submit((draft, context) -> {
          BackupCatalog.running(draft).stream()
              .filter(operation -> operation.getPhase() == BackupOperation.Phase.INSTALLING)
              .flatMap(operation -> operation.getWork().getRestoresList().stream())
              .forEach(restore ->
                  simulation.invariants().volumes().operatorDecides(restore.getName(), draft));
          return step.decide(draft, context);
        });
      }
    };
  }

  /** Simulated managers have no engine of their own. Just after an election, no worker is Ready. */
  @Override
  public NodeId self() {
    return control.snapshot().nodes().stream()
        .filter(node ->
            node.status().state() != Node.State.DOWN && simulation.host(node.id()).isPresent())
        .min(Comparator.comparing((Node node) -> !node.isReady()).thenComparing(Node::id))
        .map(Node::id)
        .orElse(NodeId.NONE);
  }

  @Override
  public CompletionStage<BackupJobStatus> ask(NodeId node, BackupJob job) {
    CompletableFuture<BackupJobStatus> answer = new CompletableFuture<>();
    SimRandom random = repository.random;
    simulation
        .time()
        .after(
            random.millis(1, 300),
            () -> {
              Optional<SimWorkerHost> host =
                  simulation
                      .host(node)
                      .filter(one ->
                          one.isUp()
                              && control
                                  .snapshot()
                                  .nodes()
                                  .find(node)
                                  .filter(Node::isReady)
                                  .isPresent());
              if (host.isEmpty()) {
                answer.completeExceptionally(
                    new AgentRequestException(
                        AgentRequestException.Kind.NOT_CONNECTED, "the node is not connected"));
              } else if (simulation.faultsAreOn() && repository.fails.test(random)) {
                noteFailure(job);
                answer.complete(failed("the store is unreachable").build());
              } else {
                answer.complete(
                    random.oneIn(3)
                        ? BackupJobStatus.getDefaultInstance()
                        : run(host.get(), job).build());
              }
            });
    return answer;
  }

  private void noteFailure(BackupJob job) {
    if (job.getKind() != BackupJob.Kind.RESTORE_VOLUMES) {
      List<String> volumes =
          Stream.concat(
                  job.getVolumesList().stream().map(VolumeBackup::getName),
                  job.getPathChecksList().stream().map(PathCheck::getPath))
              .toList();
      simulation.history().backupFailed(new BackupFailure(volumes, simulation.elapsed()));
    }
  }

  private static BackupJobStatus.Builder failed(String why) {
    return BackupJobStatus.newBuilder().setState(State.FAILED).setMessage(why);
  }

  private BackupJobStatus.Builder run(SimWorkerHost host, BackupJob job) {
    BackupJobStatus.Builder done = BackupJobStatus.newBuilder().setState(State.DONE);
    switch (job.getKind()) {
      case SAVE_VOLUMES -> {
        for (VolumeBackup volume : job.getVolumesList()) {
          Set<Container.Write> writes = host.engine().data().get(volume.getName());
          if (volume.getMode() == VolumeBackup.Mode.STOP
              && host.engine().isInUse(volume.getName())) {
            return failed("a writer is running");
          }
          if (writes == null && volume.getDataId() != 0) {
            return failed("the data is gone");
          }
          done.addVolumes(
              writes == null
                  ? volume.toBuilder().setMode(VolumeBackup.Mode.OFF)
                  : volume.toBuilder()
                      .setSnapshot(repository.save(job.getTag(), writes))
                      .setTakenAt(Durations.toWire(simulation.time().now())));
        }
      }
      case CHECK_PATHS ->
          job.getPathChecksList()
              .forEach(check ->
                  done.addPathChecks(
                      check.toBuilder()
                          .setResult(
                              check.getPath().equals(WrittenData.LARGE_PATH)
                                  ? PathCheck.Result.TOO_LARGE
                                  : PathCheck.Result.FITS)));
      case SAVE_DIRECTORY -> {
        done.setSnapshot(repository.save(job.getTag(), Set.of()));
        repository.states.put(
            done.getSnapshot().getId(),
            repository.directories.get(Integer.parseInt(job.getDirectory())));
      }
      case LIST ->
          repository.snapshots.forEach((id, saved) ->
              done.putListed(
                  id,
                  saved.tag().equals(job.getTag())
                      || job.getEarlierTagsList().contains(saved.tag())));
      // A move changes only the server.
      case IDENTIFY -> done.setRepositoryId(job.getRepository().getUrl().replaceAll(".*/", ""));
      case FORGET -> forget(job);
      case RESTORE_VOLUMES -> {
        return restore(host, job, done);
      }
      default -> {}
    }
    return done;
  }

  private void forget(BackupJob job) {
    job.getSnapshotsList().forEach(snapshot -> repository.snapshots.remove(snapshot.getId()));
    repository.states.keySet().retainAll(repository.snapshots.keySet());
    Snapshot state = simulation.invariants().newest();
    if (BackupCatalog.running(state)
        .filter(one -> one.getId().equals(job.getOperationId()))
        .isPresent()) {
      BackupReport.status(state, "").getVolumesList().stream()
          .filter(volume ->
              volume.hasSnapshot()
                  && !repository.snapshots.containsKey(volume.getSnapshot().getId()))
          .forEach(volume ->
              simulation.reportViolation(
                  "the last backup of volume " + volume.getName() + " was deleted"));
    }
  }

  private BackupJobStatus.Builder restore(
      SimWorkerHost host, BackupJob job, BackupJobStatus.Builder done) {
    SimEngine engine = host.engine();
    List<VolumeRestore> restores =
        job.getRestoresList().stream()
            .filter(one -> one.hasBackup() && !isInstalled(engine, one))
            .toList();
    if (restores.stream()
        .anyMatch(
            one -> !repository.snapshots.containsKey(one.getBackup().getSnapshot().getId()))) {
      return failed("no such snapshot");
    }
    if (!job.getInstall()) {
      return done.setState(State.DOWNLOADED);
    }
    if (restores.stream().anyMatch(one -> engine.isInUse(one.getName()))) {
      return failed("a container is running with the volume");
    }
    restores.stream()
        .filter(one -> one.getMark().getUnfinished() != 0)
        .forEach(one -> engine.markUnfinished(one.getName(), one.getMark().getUnfinished()));
    for (VolumeRestore restore : restores) {
      if (!restore.equals(restores.getFirst())
          && simulation.faultsAreOn()
          && repository.failsBetweenVolumes.test(repository.random)) {
        return failed("the disk is full");
      }
      Set<Container.Write> writes =
          Objects.requireNonNull(
                  repository.snapshots.get(restore.getBackup().getSnapshot().getId()))
              .writes();
      Set<Container.Write> installed = new HashSet<>(writes);
      if (simulation.hasBug(InjectedBug.RESTORE_KEEPS_FILES)) {
        installed.addAll(engine.data().getOrDefault(restore.getName(), Set.of()));
      }
      engine.setVolume(restore.getName(), installed, finalMark(restore));
      simulation.history().copied(writes, host.toString());
      simulation
          .history()
          .restored(new RunHistory.Restore(restore.getName(), writes, simulation.elapsed()));
    }
    job.getRestoresList().stream()
        .filter(one -> !one.getKeepAs().isEmpty() && engine.data().containsKey(one.getName()))
        .forEach(one -> finish(engine, one));
    return done;
  }

  private void finish(SimEngine engine, VolumeRestore restore) {
    if (!restore.hasBackup()) {
      engine.setVolume(restore.getName(), new HashSet<>(), null);
      simulation
          .history()
          .restored(new RunHistory.Restore(restore.getName(), Set.of(), simulation.elapsed()));
    }
    engine.markUnfinished(restore.getName(), 0);
  }

  private static boolean isInstalled(SimEngine engine, VolumeRestore restore) {
    return finalMark(restore).equals(engine.marks().marks().get(restore.getName()));
  }

  private static VolumeMark finalMark(VolumeRestore restore) {
    return restore.getMark().toBuilder().clearUnfinished().build();
  }

  @Override
  public CompletionStage<StateFiles> write(Snapshot state, String key) {
    String directory = Integer.toString(repository.directories.size());
    repository.directories.add(state);
    return CompletableFuture.completedStage(new StateFiles(directory, List.of()));
  }

  @Override
  public CompletionStage<String> directory() {
    return CompletableFuture.completedStage("");
  }

  @Override
  public CompletionStage<Snapshot> read(String directory, String key) {
    return CompletableFuture.completedStage(Snapshot.EMPTY);
  }

  @Override
  public void clear() {}

  @Override
  public CompletionStage<?> resume() {
    return simulation
        .leader()
        .filter(leader -> leader.control() == control)
        .orElseThrow(Status.UNAVAILABLE::asRuntimeException)
        .api()
        .call(RecoveryGrpc.getFinishRestoreMethod(), FinishRestoreRequest.getDefaultInstance());
  }
}
