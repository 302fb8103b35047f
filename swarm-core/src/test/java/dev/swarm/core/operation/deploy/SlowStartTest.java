package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.wire.SlowStartFallback;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the waits and rollbacks of a deploy whose task is slow to start, or has no image. */
class SlowStartTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final ServiceSpec UNPROTECTED =
      label(spec("web", "one"), ProjectLabels.PROJECT, STACK);
  private static final ServiceSpec WEB = label(UNPROTECTED, SlowStart.LABEL, SlowStart.ALWAYS);
  private static final ServiceSpec DB =
      with(volume(WEB, "data"), spec -> spec.getAnnotationsBuilder().setName("db"));

  private final DeployFixture stack = new DeployFixture();

  @BeforeEach
  void upgradeNode() {
    setLevel(FeatureLevel.known());
  }

  private void setLevel(int level) {
    Node node = stack.cluster.node(NODE);
    stack.cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setFeatureLevel(level).build())));
  }

  private List<Task> live(String service) {
    return stack.cluster.liveTasks(stack.service(service).id());
  }

  private void report(TaskId task, TaskState state, String error) {
    TaskStatus status = new TaskStatus(state, stack.cluster.now(), "", error, TaskStatus.Run.NONE);
    stack.cluster.apply(Change.AdvanceTask.report(task, status));
  }

  /** Starts a deploy, and returns the service's new task once it has failed its health check. */
  private TaskId startSlowly(DeployRequest.Builder request, String service) {
    stack.start(request);
    stack.run(Duration.ofSeconds(5));
    TaskId task = live(service).getFirst().id();
    report(task, TaskState.STARTING, HealthCheckError.PLAIN);
    return task;
  }

  private void assertMessage(String part) {
    String message = stack.status("").getProgress().getMessage();
    assertTrue(message.contains(part), message);
  }

  @Test
  void addingTheLabelReplacesNoTaskButReachesTheNextOne() {
    stack.deploy(stack.request(UNPROTECTED));
    Task old = live("web").getFirst();
    stack.deploy(stack.request(WEB));
    assertEquals(List.of(old.id()), live("web").stream().map(Task::id).toList());

    report(old.id(), TaskState.FAILED, "");
    stack.run(Duration.ofSeconds(10));
    assertTrue(live("web").getFirst().template().service().containsLabels(SlowStart.LABEL));
  }

  @Test
  void deployWithoutATimeoutFailsAfterTheDefaultWaitAndARetryKeepsTheTask() {
    TaskId task = startSlowly(stack.request(image(WEB, STUCK)), "web");
    stack.run(SlowStart.DEFAULT_WAIT.minusSeconds(2));
    assertEquals(State.RUNNING, stack.stored().getState());
    stack.run(Duration.ofSeconds(3));
    assertEquals(State.FAILED, stack.stored().getState());
    assertMessage("has not become healthy: task web.1 on node n1: dockerexec: unhealthy");

    DeployRequest.Builder retry = stack.request(image(WEB, STUCK));
    retry.getSpecBuilder().getServicesBuilder(0).setStartExited(true);
    stack.start(retry.setTimeout(Durations.toWire(Duration.ofHours(1))));
    stack.run(SlowStart.DEFAULT_WAIT.multipliedBy(2));
    assertEquals(State.RUNNING, stack.stored().getState());
    report(task, TaskState.RUNNING, "");
    stack.finish(State.SUCCEEDED);
    assertEquals(task, live("web").getFirst().id());
  }

  @Test
  void timeoutRollsBackAStartingTaskWithoutData() {
    stack.deploy(stack.request(WEB));
    startSlowly(stack.guarded(image(WEB, STUCK)), "web");
    stack.finish(State.ROLLED_BACK);
  }

  @Test
  void timeoutDoesNotRollBackAStartingTaskThatWritesData() {
    stack.deploy(stack.request(DB));
    TaskId task = startSlowly(stack.guarded(image(DB, STUCK)), "db");
    stack.finish(State.FAILED);
    assertMessage("was not rolled back, because service db is still starting");
    assertTrue(stack.cluster.task(task).isRunnable());
  }

  @Test
  void rollbackForAnotherServiceWaitsUntilTheWriterHasStarted() {
    stack.deploy(stack.request(WEB, DB));
    TaskId task = startSlowly(stack.guarded(image(WEB, BROKEN), image(DB, STUCK)), "db");
    stack.run(Duration.ofSeconds(20));
    assertEquals(State.ROLLING_BACK, stack.stored().getState());
    assertEquals(STUCK, stack.images().get("db"));

    report(task, TaskState.RUNNING, "");
    stack.finish(State.ROLLED_BACK);
    assertEquals("one", stack.images().get("db"));
  }

  @Test
  void rollbackForAnotherServiceIsGivenUpIfTheWriterNeverStarts() {
    stack.deploy(stack.request(WEB, DB));
    TaskId task = startSlowly(stack.guarded(image(WEB, BROKEN), image(DB, STUCK)), "db");
    stack.finish(State.FAILED);
    assertMessage("was not rolled back");
    assertTrue(stack.cluster.task(task).isRunnable());
  }

  @Test
  void failureActionRollsBackOnlyAfterTheOtherReplicaHasStarted() {
    ServiceSpec pair =
        with(
            bind(WEB, "/srv"),
            spec -> {
              spec.getReplicatedBuilder().setReplicas(2);
              spec.getUpdateBuilder().setFailureAction(UpdateConfig.FailureAction.ROLLBACK);
              spec.getAnnotationsBuilder().putLabels(ProjectLabels.SHARED_PATHS, "/srv");
            });
    stack.deploy(stack.request(pair));
    TaskId failing = startSlowly(stack.request(image(pair, STUCK)), "web");
    report(failing, TaskState.FAILED, "task: non-zero exit (1)");
    stack.run(Duration.ofSeconds(20));
    assertEquals(STUCK, stack.images().get("web"));

    live("web").forEach(task -> report(task.id(), TaskState.RUNNING, ""));
    stack.finish(State.FAILED);
    assertEquals("one", stack.images().get("web"));
  }

  /** Deploys a release that never listens, and returns once its node has reported that. */
  private void deployDeafRelease(Duration timeout) {
    ServiceSpec site =
        with(
            WEB,
            spec ->
                spec.getUpdateBuilder()
                    .setOrder(UpdateConfig.UpdateOrder.START_FIRST)
                    .setFailureAction(UpdateConfig.FailureAction.ROLLBACK));
    stack.deploy(stack.request(site));
    stack.start(stack.request(image(site, STUCK)).setTimeout(Durations.toWire(timeout)));
    stack.run(Duration.ofSeconds(5));
    live("web").stream()
        .filter(task -> task.state() == TaskState.STARTING)
        .forEach(task -> report(task.id(), TaskState.STARTING, TaskPhrase.AWAITS_PORT.text(80)));
  }

  @Test
  void releaseThatNeverListensIsRolledBackEvenIfTheOldTaskHasFailed() {
    deployDeafRelease(Duration.ofSeconds(15));
    stack.finish(State.FAILED);
    assertTrue(stack.stored().getFailures(0).getAdvice().contains("0.0.0.0"));
    live("web").stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .forEach(task -> report(task.id(), TaskState.FAILED, "task: non-zero exit (137)"));

    stack.run(SlowStart.DEFAULT_WAIT.plusSeconds(20));

    assertEquals("one", stack.images().get("web"));
    assertEquals(List.of(TaskState.RUNNING), live("web").stream().map(Task::state).toList());
  }

  @Test
  void longerTimeoutDelaysThatRollback() {
    deployDeafRelease(Duration.ofMinutes(10));

    stack.run(Duration.ofMinutes(9));
    assertEquals(STUCK, stack.images().get("web"));

    stack.run(Duration.ofMinutes(2));
    assertEquals("one", stack.images().get("web"));
    assertEquals(State.FAILED, stack.stored().getState());
  }

  @Test
  void withoutATimeoutTheDeployFailsWithThePort() {
    deployDeafRelease(Duration.ZERO);

    stack.run(SlowStart.DEFAULT_WAIT.plusSeconds(20));

    assertEquals("one", stack.images().get("web"));
    assertEquals(State.FAILED, stack.stored().getState());
    assertMessage("accept connections on port 80");
  }

  @Test
  void olderNodeGetsALongStartPeriodAndItsWaitEndsToo() {
    stack.start(stack.request(image(WEB, STUCK)));
    stack.run(Duration.ofSeconds(5));
    var task = stack.cluster.apiTask(live("web").getFirst().id());
    assertEquals(task, SlowStartFallback.forNode(task, stack.cluster.node(NODE)));

    for (int level : List.of(FeatureLevel.MINIMUM, 0)) {
      setLevel(level);
      var sent = SlowStartFallback.forNode(task, stack.cluster.node(NODE)).getSpec().getContainer();
      assertEquals(365, Durations.toJava(sent.getHealthcheck().getStartPeriod()).toDays());
    }
    stack.run(SlowStart.DEFAULT_WAIT);
    assertEquals(State.FAILED, stack.stored().getState());
  }

  @Test
  void waitFailsOnceNoNodeCanGetTheImage() {
    stack.start(stack.request(spec("web", "ngnix")));
    for (int second = 0; second < 60; second++) {
      stack.cluster.advanceTime(Duration.ofSeconds(1));
      live("web").stream()
          .filter(task -> task.isDispatched() && !task.state().isTerminal())
          .forEach(task ->
              report(
                  task.id(),
                  TaskState.REJECTED,
                  TaskPhrase.PULL_FAILED.text("pull access denied for ngnix")));
    }
    assertEquals(State.FAILED, stack.stored().getState());
    assertMessage("no node can get the image of service web");
  }
}
