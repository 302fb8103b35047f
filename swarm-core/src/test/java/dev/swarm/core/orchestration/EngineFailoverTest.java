package dev.swarm.core.orchestration;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** The node stays Ready in each test, and only its container engine fails. */
class EngineFailoverTest {
  private static final ServiceSpec WEB = replicated("web", 1);
  static final List<ServiceSpec> MUST_WAIT =
      List.of(
          volume(replicated("volume", 1), "data"),
          bind(replicated("path", 1), "/srv/data"),
          label(replicated("fenced", 1), OnDisconnect.LABEL, "stop=30s"),
          job("job", 1, 1),
          label(replicated("never", 1), RescheduleDelay.LABEL, "never"));

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private ServiceId id = ServiceId.NONE;
  private TaskId original = TaskId.NONE;

  private void start(ServiceSpec spec) {
    register("container");
    id = ServiceMode.parse(spec).isJob() ? cluster.job(spec) : cluster.service(spec);
    cluster.run();
    original = newest();
    cluster.runtimes(cluster.node("b"), "container");
    cluster.advanceTime(Duration.ofHours(1));
  }

  private void register(String runtime) {
    NodeDescription.Builder description = cluster.node(a).description().toBuilder();
    description
        .getEngineBuilder()
        .clearPlugins()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName(runtime);
    cluster.accept(
        NodeReturn.awaitingReports(a, NodeDecisions.register(a, description.build(), "10.0.0.1")));
    cluster.settle();
  }

  private TaskId newest() {
    return cluster.tasks(id).getLast().id();
  }

  private void report(TaskId task, TaskState state) {
    cluster.report(task, state);
    cluster.settle();
  }

  private void assertRunnable(TaskId... tasks) {
    assertEquals(
        List.of(tasks), cluster.tasks(id).stream().filter(Task::isRunnable).map(Task::id).toList());
  }

  private void assertRunning(int count) {
    assertEquals(count, ServiceQueries.status(cluster.snapshot(), id).getRunningTasks());
  }

  @Test
  void statelessReplicaMoves() {
    start(WEB);

    register(Node.ENGINE_AWAY);
    TaskId standIn = newest();
    assertRunnable(original, standIn);
    assertNotEquals(a, cluster.task(standIn).node());
    assertRunning(0);
    assertEquals(0, ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst().running());

    cluster.failOver();
    report(standIn, TaskState.RUNNING);
    assertRunnable(standIn);
    assertRunning(1);
    assertInstanceOf(Cause.EngineDown.class, cluster.task(original).attempt().cause());
    assertTrue(cluster.apiTask(original).getStatus().getErr().startsWith("engine down since"));
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "FAILED"})
  void firstReportAfterTheOutageDecidesWhichTaskStays(TaskState reported) {
    start(WEB);
    register(Node.ENGINE_AWAY);
    TaskId standIn = newest();

    register("container");
    assertRunnable(original, standIn);
    report(original, reported);

    assertRunnable(reported == TaskState.RUNNING ? original : standIn);
    assertRunning(reported == TaskState.RUNNING ? 1 : 0);
  }

  @ParameterizedTest
  @FieldSource("MUST_WAIT")
  void taskThatMustNotRunTwiceWaitsAndIsNotCountedAsRunning(ServiceSpec spec) {
    start(spec);

    register(Node.ENGINE_AWAY);
    cluster.advanceTime(Duration.ofDays(2));
    assertRunnable(original);
    assertRunning(0);
    assertEquals(
        "state unknown: the container engine of node a does not respond",
        cluster.apiTask(original).getStatus().getErr());

    register("container");
    assertRunnable(original);
    assertRunning(1);
  }

  @Test
  void fencedTaskMovesOnceItsProcessIsGone() {
    start(label(WEB, OnDisconnect.LABEL, "stop=30s"));
    register(Node.ENGINE_AWAY);

    report(original, TaskState.FAILED);
    cluster.advanceTime(Duration.ofSeconds(10));

    assertRunnable(newest());
    assertEquals(TaskState.RUNNING, cluster.task(newest()).desired());
    assertEquals("b", cluster.snapshot().nodeName(cluster.task(newest()).node()));
  }

  @Test
  void rescheduleDelayCountsFromTheStartOfTheOutage() {
    start(label(WEB, RescheduleDelay.LABEL, "1m"));

    register(Node.ENGINE_AWAY);
    cluster.advanceTime(Duration.ofSeconds(59));
    assertRunnable(original);

    cluster.advanceTime(Duration.ofSeconds(2));
    assertRunnable(original, newest());
  }

  @Test
  void globalTaskIsMissingDuringTheOutage() {
    start(global("agent"));
    cluster.run();

    register(Node.ENGINE_AWAY);

    assertRunning(1);
    assertEquals(2, ServiceQueries.status(cluster.snapshot(), id).getDesiredTasks());
  }

  @Test
  void taskThatWasAssignedAsTheEngineFailedMoves() {
    register("container");
    id = cluster.service(WEB);
    cluster.settle();
    original = newest();
    cluster.runtimes(cluster.node("b"), "container");

    register(Node.ENGINE_AWAY);
    report(newest(), TaskState.RUNNING);

    assertNotEquals(original, newest());
    assertRunnable(newest());
  }

  @Test
  void updateDoesNotWaitForAStatelessTaskThatCannotBeStopped() {
    start(WEB);
    cluster.update(id, image(WEB, "web:2"));
    cluster.settle();
    report(newest(), TaskState.READY);
    assertEquals(TaskState.READY, cluster.task(newest()).desired());

    register(Node.ENGINE_AWAY);

    assertEquals(TaskState.RUNNING, cluster.task(newest()).desired());
    assertNotEquals(a, cluster.task(newest()).node());
  }

  @Test
  void updateThatBeganDuringTheOutageContinuesWhenTheEngineReturns() {
    register("container");
    id = cluster.service(WEB);
    cluster.run();
    original = newest();
    register(Node.ENGINE_AWAY);
    cluster.update(id, image(WEB, "web:2"));
    cluster.settle();

    register("container");

    assertNotEquals(original, newest());
  }
}
