package dev.swarm.manager.operation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.ResticSnapshot;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a backup's last phases on a large repository, of which three parts are overdue. */
class BackupUpkeepTest {
  private static final NodeId LEADER = new NodeId("leader");
  private static final ResticSnapshot SAVED =
      ResticSnapshot.newBuilder().setId("saved").setSizeBytes(2L << 30).build();

  private final VirtualTime time = new VirtualTime();

  /** A node starts one job for each name. */
  private final Map<String, BackupJob> started = new LinkedHashMap<>();

  private Snapshot state = Snapshot.EMPTY;
  private String slowPart = "none";

  private final class FakeManager implements Requests, BackupHost {
    @Override
    public Snapshot snapshot() {
      return state;
    }

    @Override
    public <R> CompletionStage<R> submit(Decision<R> decision) {
      Decision.Context context = new Decision.Context(time.now(), state.index() + 1, () -> "id");
      Verdict.Accepted<R> accepted = (Verdict.Accepted<R>) decision.decide(state, context);
      apply(accepted.changes());
      return CompletableFuture.completedStage(accepted.reply().apply(state));
    }

    @Override
    public NodeId self() {
      return LEADER;
    }

    @Override
    public CompletionStage<BackupJobStatus> ask(NodeId node, BackupJob job) {
      started.putIfAbsent(job.getName(), job);
      return CompletableFuture.completedStage(
          BackupJobStatus.newBuilder()
              .setState(job.getPart().equals(slowPart) ? State.RUNNING : State.DONE)
              .setSnapshot(SAVED)
              .setRepositoryId("repository")
              .putListed(SAVED.getId(), true)
              .build());
    }

    @Override
    public CompletionStage<StateFiles> write(Snapshot saved, String key) {
      return CompletableFuture.completedStage(new StateFiles("", List.of()));
    }

    @Override
    public CompletionStage<String> directory() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Snapshot> read(String directory, String key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<?> resume() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void clear() {}
  }

  private void apply(List<Change> changes) {
    state = state.apply(state.index() + 1, time.now(), changes).snapshot();
  }

  private static Change put(BackupData.Builder data) {
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build()));
  }

  @BeforeEach
  void startBackup() {
    BackupPlan.Builder plan = BackupPlan.newBuilder().setEnabled(true).addOperationIds("run");
    plan.getTargetBuilder()
        .setSeries("tag")
        .getSettingsBuilder()
        .setSchedule("30 3 * * *")
        .setTimeZone("UTC");
    for (int bucket = 0; bucket < 28; bucket++) {
      plan.addVerifiedAt(Durations.toWire(time.now().minus(Duration.ofDays(32L - bucket))));
    }
    BackupOperation.Builder operation =
        BackupOperation.newBuilder()
            .setId("run")
            .setPhase(Phase.SAVING_STATE)
            .setStartedAt(Durations.toWire(time.now()));
    Node leader =
        new Node(
            LEADER,
            Meta.NONE,
            NodeSpec.getDefaultInstance(),
            NodeDescription.getDefaultInstance(),
            new Node.Status(Node.State.READY, "", "", time.now()),
            Certificate.getDefaultInstance(),
            NodeRole.MANAGER);
    apply(
        List.of(
            new Change.PutNode(leader),
            put(BackupData.newBuilder().setPlan(plan)),
            put(BackupData.newBuilder().setOperation(operation))));
  }

  private BackupRunner lead() {
    FakeManager manager = new FakeManager();
    BackupRunner runner = new BackupRunner(manager, manager, time, time);
    runner.leading(true);
    time.pass(Duration.ofSeconds(5));
    return runner;
  }

  private void assertCompletesWith(String... jobs) {
    assertEquals(
        "The backup is complete.",
        BackupCatalog.operation(state, "run").orElseThrow().getMessage());
    assertEquals(
        List.of(jobs),
        started.values().stream()
            .map(job -> (job.getKind() + " " + job.getPart()).strip())
            .toList());
  }

  @Test
  void eachOverduePartIsReadAndOneListingServesTwoPhases() {
    var _ = lead();
    assertCompletesWith("SAVE_DIRECTORY", "LIST", "VERIFY 1/28", "VERIFY 2/28", "VERIFY 3/28");
  }

  @Test
  void backupOfTheStateAloneSavesNoVolumeAndSkipsTheUpkeep() {
    BackupOperation.Builder run = BackupCatalog.operation(state, "run").orElseThrow().toBuilder();
    run.setPhase(Phase.OPENING).getWorkBuilder().setStateOnly(true);
    BackupPlan.Builder plan =
        BackupCatalog.plan(state).toBuilder().setAttemptedAt(Durations.toWire(time.now()));
    apply(
        List.of(
            put(BackupData.newBuilder().setOperation(run)),
            put(BackupData.newBuilder().setPlan(plan))));

    var _ = lead();
    assertEquals(Phase.DONE, BackupCatalog.operation(state, "run").orElseThrow().getPhase());
    assertEquals(
        List.of("IDENTIFY", "OPEN", "SAVE_DIRECTORY", "LIST"),
        started.values().stream().map(job -> job.getKind().name()).toList());
  }

  @Test
  void newLeaderContinuesWithTheUnfinishedPart() {
    slowPart = "2/28";
    lead().leading(false);
    time.pass(Duration.ofSeconds(1));
    started.clear();
    slowPart = "none";

    var _ = lead();
    assertCompletesWith("VERIFY 2/28", "VERIFY 3/28", "LIST");
  }
}
