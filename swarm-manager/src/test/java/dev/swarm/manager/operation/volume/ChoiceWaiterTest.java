package dev.swarm.manager.operation.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ResticSnapshot;
import io.grpc.Context;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A backup of the state is uploading the choice for the volume "data". */
class ChoiceWaiterTest implements Requests {
  private static final BackupSteps UPLOAD = new BackupSteps("run", Phase.SAVING_STATE);

  private Snapshot state = Snapshot.EMPTY;

  @Override
  public Snapshot snapshot() {
    return state;
  }

  @Override
  public <R> CompletionStage<R> submit(Decision<R> decision) {
    Decision.Context context = new Decision.Context(Instant.EPOCH, state.index() + 1, () -> "id");
    Verdict.Accepted<R> accepted = (Verdict.Accepted<R>) decision.decide(state, context);
    apply(accepted.changes());
    return CompletableFuture.completedStage(accepted.reply().apply(state));
  }

  private void apply(List<Change> changes) {
    state = state.apply(state.index() + 1, Instant.EPOCH, changes).snapshot();
  }

  @BeforeEach
  void startBackup() {
    var cluster = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known());
    apply(List.of(new Change.PutCluster(new Cluster("cluster", Meta.NONE, cluster.build()))));
    BackupData.Builder plan = BackupData.newBuilder();
    plan.getPlanBuilder()
        .setEnabled(true)
        .addOperationIds(UPLOAD.id())
        .addUnsavedChoices("data")
        .getTargetBuilder()
        .getSettingsBuilder()
        .setSchedule("@yearly")
        .setTimeZone("UTC");
    BackupData.Builder run = BackupData.newBuilder();
    run.getOperationBuilder()
        .setId(UPLOAD.id())
        .setPhase(UPLOAD.phase())
        .getWorkBuilder()
        .setStateOnly(true);
    for (BackupData.Builder data : List.of(plan, run)) {
      BackupObject object = new BackupObject(Meta.NONE, data.build());
      apply(List.of(new Change.Put<>(StoredKinds.BACKUPS, object)));
    }
  }

  /** Returns a waiter during whose wait the leader takes this step. */
  private ChoiceWaiter waiterThatSees(Decision<Snapshot> step) {
    return new ChoiceWaiter(this, _ -> submit(step));
  }

  private static void assertFailsWith(String cause, Executable call) {
    String message = assertThrows(RejectedException.class, call).rejection().message();
    assertTrue(message.contains(cause), message);
  }

  @Test
  void waitEndsWhenTheStateIsSaved() throws RejectedException {
    ResticSnapshot saved = ResticSnapshot.newBuilder().setId("saved").build();
    waiterThatSees(UPLOAD.stateSaved(Instant.EPOCH, saved, List.of())).awaitSaved("data");
    assertEquals(saved, BackupCatalog.latest(snapshot()).orElseThrow().getState());
  }

  @Test
  void waitFailsWithTheErrorOfTheBackup() {
    ChoiceWaiter waiter = waiterThatSees(UPLOAD.fail("connection refused"));
    assertFailsWith("connection refused", () -> waiter.awaitSaved("data"));
  }

  @Test
  void waitFailsBeforeTheDeadlineOfTheCall() {
    ChoiceWaiter waiter = new ChoiceWaiter(this, _ -> new CompletableFuture<>());
    try (var timer = Executors.newSingleThreadScheduledExecutor();
        var call = Context.current().withDeadlineAfter(1, TimeUnit.SECONDS, timer)) {
      call.run(() -> assertFailsWith("still running", () -> waiter.awaitSaved("data")));
    }
  }
}
