package dev.swarm.testkit;

import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.Rollout;
import dev.swarm.node.client.RolloutFailedException;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.Specs;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeclarationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private volatile String brokenPayload = "v2";
  private final BlockingQueue<TaskContext> started = new LinkedBlockingQueue<>();

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          1,
          node ->
              SimpleEngine.of(
                  "work",
                  task -> {
                    if (payload(task.task().getSpec()).equals(brokenPayload)) {
                      throw new IllegalStateException("the database is not migrated");
                    }
                    started.add(task);
                    new CountDownLatch(1).await();
                  }));

  private final Services services = cluster.client().services();

  private static ServiceBuilder app(int replicas) {
    return generic("app", "work", "").replicas(replicas);
  }

  private long replicas() {
    return services.get("app").getSpec().getReplicated().getReplicas();
  }

  @Test
  void unchangedDeclarationKeepsAnUpdateAndARollbackAndAChangedOneReplacesThem() {
    services.apply(app(1).label("a", "1").label("b", "2"));
    services.scale("app", 3);
    services.apply(app(1).label("b", "2").label("a", "1"));
    assertEquals(3, replicas());

    services.apply(app(2));
    assertEquals(app(2).build(), services.get("app").getSpec());
    services.rollback("app");
    services.apply(app(2));
    assertEquals(3, replicas());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void declarationThatFailedAndWasRolledBackIsDeployedAgain(boolean scaledMeanwhile) {
    assertRuns("v1", services.apply(release("v1", FailureAction.ROLLBACK), 1));
    ServiceBuilder second = release("v2", FailureAction.ROLLBACK);
    assertFails(services.apply(second, 2));
    assertFails(services.apply(second, 2));
    if (scaledMeanwhile) {
      assertRuns("v1", services.scale("app", 2));
    }

    brokenPayload = "none";
    assertRuns("v2", services.apply(second, 2));

    services.scale("app", 3);
    services.apply(second, 2);
    assertEquals(3, replicas());
  }

  @Test
  void pausedDeclarationThatAnOperatorRestartedAndRolledBackIsDeployedAgain() {
    assertRuns("v1", services.apply(release("v1", FailureAction.PAUSE)));
    assertFails(services.apply(release("v2", FailureAction.PAUSE)));
    assertFails(services.restart("app"));
    assertRuns("v1", services.rollback("app"));

    brokenPayload = "none";
    assertRuns("v2", services.apply(release("v2", FailureAction.PAUSE)));
  }

  @Test
  void canaryThatFailedRepeatedlyIsDeployedAgain() {
    assertRuns("v1", services.apply(release("v1", FailureAction.ROLLBACK).replicas(3)));
    ServiceBuilder second = release("v2", FailureAction.ROLLBACK).replicas(3).canaries(1);
    for (int attempt = 0; attempt < 4; attempt++) {
      assertFails(services.apply(second));
    }
  }

  @Test
  void failedDeclarationThatAnUpdateRevertedIsDeployedAgain() {
    assertRuns("v1", services.apply(release("v1", FailureAction.PAUSE)));
    assertFails(services.apply(release("v2", FailureAction.PAUSE)));
    assertRuns("v1", updateTo("v1"));

    brokenPayload = "none";
    assertRuns("v2", services.apply(release("v2", FailureAction.PAUSE)));
  }

  @Test
  void waitForARolledBackDeclarationFailsAlsoAfterScaling() {
    assertRuns("v1", services.apply(release("v1", FailureAction.ROLLBACK)));
    Rollout second = services.apply(release("v2", FailureAction.ROLLBACK));
    cluster.advance(TIMEOUT);
    services.scale("app", 2);

    assertFails(second);
  }

  @Test
  void failedReleaseWithAnotherShardCountIsRolledBack() {
    assertRuns("v1", services.apply(release("v1", FailureAction.ROLLBACK).sharded().replicas(3)));
    ServiceBuilder second = release("v2", FailureAction.ROLLBACK).sharded().replicas(4);

    assertFails(services.apply(second));

    assertRuns("v1", services.rollout("app"));
    brokenPayload = "none";
    assertRuns("v2", services.apply(second));
  }

  @Test
  void scalingDoesNotResumeAnUpdateThatAFailurePaused() {
    assertRuns("v1", services.apply(release("v1", FailureAction.PAUSE).replicas(3)));
    assertFails(
        services.apply(
            release("v2", FailureAction.PAUSE)
                .replicas(3)
                .spec(spec ->
                    spec.getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(10))));

    assertFails(services.scale("app", 4));
    assertFails(services.scale("app", 5));

    assertEquals(
        2,
        cluster.client().tasks().list().stream()
            .filter(task ->
                task.getStatus().getState() == TaskState.RUNNING
                    && payload(task.getSpec()).equals("v1"))
            .count());
    assertRuns("v1", services.rollback("app"));
  }

  @Test
  void operatorsRepairOfAFailedDeclarationStays() {
    assertRuns("v1", services.apply(release("v1", FailureAction.PAUSE)));
    assertFails(services.apply(release("v2", FailureAction.PAUSE)));
    assertRuns("repaired", updateTo("repaired"));

    assertRuns("repaired", services.apply(release("v2", FailureAction.PAUSE)));
  }

  @Test
  void rollbackOfACompletedDeclarationOrOfAnOperatorsUpdateStays() {
    assertRuns("v1", services.apply(release("v1", FailureAction.ROLLBACK)));
    ServiceBuilder third = release("v3", FailureAction.ROLLBACK);
    assertRuns("v3", services.apply(third));
    assertRuns("v1", services.rollback("app"));
    assertRuns("v1", services.apply(third));

    assertFails(updateTo("v2"));
    assertRuns("v1", services.apply(third));
  }

  @Test
  void serviceThatWasNotDeclaredTakesAnEqualDeclarationWithoutAChange() {
    Service created = services.create(app(1)).service();
    assertEquals(created.getMeta(), services.apply(app(1)).service().getMeta());
    services.scale("app", 3);
    services.apply(app(1));
    assertEquals(3, replicas());

    services.remove("app");
    services.apply(app(1));
    assertEquals(1, replicas());
  }

  @Test
  void olderVersionIsIgnoredButADeclarationWithoutAVersionIsNot() {
    services.apply(app(1), 1);
    services.apply(app(2), 2);
    services.apply(app(1), 1);
    assertEquals(2, replicas());

    services.apply(app(4));
    services.apply(app(1), 1);
    assertEquals(4, replicas());
    assertThrows(IllegalArgumentException.class, () -> services.apply(app(1), 0));
  }

  @Test
  void onlyAChangedDeclarationNeedsTheSecretsThatItNames() {
    cluster.client().secrets().create("key", new byte[] {1});
    services.apply(app(1).secret("key"), 1);
    services.update("app", app -> app.spec(spec -> spec.setTask(app(1).build().getTask())));
    cluster.client().secrets().remove("key");
    assertEquals(app(1).build(), services.apply(app(1).secret("key"), 1).service().getSpec());

    services.apply(app(2), 2);
    services.apply(app(1).secret("key"), 1);
    services.apply(app(1).network("removed"), 1);
    assertThrows(NotFoundException.class, () -> services.apply(app(3).secret("key"), 3));
    assertEquals(app(2).build(), services.get("app").getSpec());
  }

  @Test
  void onlyATaskOfAShardedServiceLearnsTheCount() throws InterruptedException {
    services.apply(app(1));
    assertThrows(EngineException.class, started.take()::shards);

    services.apply(app(2).sharded());
    TaskContext first = started.take();
    TaskContext second = started.take();
    assertEquals(
        List.of(2, 2, 3), List.of(first.shards(), second.shards(), first.slot() + second.slot()));
    assertThrows(
        InvalidRequestException.class,
        () -> services.apply(Specs.container("web", "nginx").sharded()));
  }

  private static ServiceBuilder release(String payload, FailureAction onFailure) {
    return generic("app", "work", payload)
        .spec(spec -> spec.getUpdateBuilder().setFailureAction(onFailure));
  }

  private Rollout updateTo(String payload) {
    TaskSpec task = generic("app", "work", payload).build().getTask();
    return services.update("app", app -> app.spec(spec -> spec.setTask(task)));
  }

  private static String payload(TaskSpec task) {
    try {
      return task.getGeneric().getPayload().unpack(StringValue.class).getValue();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void assertRuns(String payload, Rollout rollout) {
    cluster.advance(TIMEOUT);
    assertEquals(payload, payload(rollout.awaitRunning(TIMEOUT).getFirst().getSpec()));
  }

  private void assertFails(Rollout rollout) {
    cluster.advance(TIMEOUT);
    assertThrows(RolloutFailedException.class, () -> rollout.awaitRunning(TIMEOUT));
  }
}
