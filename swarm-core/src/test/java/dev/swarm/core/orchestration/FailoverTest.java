package dev.swarm.core.orchestration;

import static dev.swarm.core.model.Node.State.DOWN;
import static dev.swarm.core.model.Node.State.READY;
import static dev.swarm.core.stage.ServiceSpecFixtures.attempts;
import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FailoverTest {
  private static final ServiceSpec WEB = replicated("web", 1);
  private static final ServiceSpec JOB = job("job", 1, 1);
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private ServiceId id = ServiceId.NONE;
  private TaskId original = TaskId.NONE;

  private void start(ServiceSpec spec) {
    id = ServiceMode.parse(spec).isJob() ? cluster.job(spec) : cluster.service(spec);
    cluster.run();
    original = newest();
    for (String name : List.of("b", "c", "d", "e", "f")) {
      cluster.runtimes(cluster.node(name), "container", "embedded");
    }
  }

  private TaskId newest() {
    return cluster.tasks(id).getLast().id();
  }

  private void state(Node.State state) {
    cluster.state(a, state);
    cluster.settle();
  }

  private void report(TaskId task, TaskState state) {
    cluster.report(task, state);
    cluster.settle();
  }

  /** Keeps the original's node Down until a stand-in is starting. */
  private TaskId outage(Duration length) {
    state(DOWN);
    cluster.advanceTime(length);
    report(newest(), TaskState.STARTING);
    assertRunnable(original, newest());
    return newest();
  }

  private void assertRunnable(TaskId... tasks) {
    assertEquals(
        List.of(tasks), cluster.tasks(id).stream().filter(Task::isRunnable).map(Task::id).toList());
  }

  @Test
  void originalSurvivesRepeatedOutagesAndLeaderChanges() {
    start(WEB);
    for (int i = 0; i < 10; i++) {
      TaskId standIn = outage(Duration.ofSeconds(20));
      assertEquals(0, ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst().running());
      assertEquals(List.of(), NodeWaits.of(cluster.snapshot(), cluster.now()));
      cluster.failOver();
      state(READY);
      assertRunnable(original);
      assertEquals(Cause.Plain.NODE_RETURNED, cluster.task(standIn).attempt().cause());
      cluster.run();
    }
  }

  @Test
  void standInThatRunsFirstStays() {
    start(WEB);
    TaskId standIn = outage(WAIT);
    report(standIn, TaskState.RUNNING);
    assertRunnable(standIn);
    state(READY);
    assertRunnable(standIn);
  }

  @Test
  void standInStaysIfTheNodeReturnsFromAReboot() {
    register("first boot");
    start(WEB);
    TaskId standIn = outage(WAIT);
    register("second boot");
    assertRunnable(standIn);
  }

  private void register(String bootId) {
    cluster.accept(
        NodeReturn.awaitingReports(
            a,
            NodeDecisions.register(
                a,
                cluster.node(a).description().toBuilder().setBootId(bootId).build(),
                "10.0.0.1")));
    cluster.settle();
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "FAILED"})
  void firstReportOfAReturningNodeDecidesWhichTaskStays(TaskState reported) {
    start(WEB);
    TaskId standIn = outage(WAIT);
    register("");
    assertRunnable(original, standIn);
    report(original, reported);
    assertRunnable(reported == TaskState.RUNNING ? original : standIn);
  }

  @Test
  void replicaReturnsToItsVolumeEvenIfItsTaskHasCrashed() {
    cluster.rescheduleAfter("5m");
    start(volume(WEB, "data"));
    outage(Duration.ofMinutes(5));
    register("");
    assertRunnable(original);
    cluster.run();
    report(original, TaskState.FAILED);
    assertEquals(a, cluster.task(newest()).node());
  }

  @Test
  void restoreKeepsTheStandInUntilTheNodeReturns() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    start(WEB);
    TaskId standIn = outage(WAIT);
    cluster.restore(cluster.snapshot(), new NodeId("new"));
    cluster.state(cluster.task(standIn).node(), READY);
    cluster.accept(Restoration.finish(List.of()));
    cluster.settle();
    assertRunnable(original, standIn);
    register("");
    report(original, TaskState.RUNNING);
    assertRunnable(original);
  }

  @Test
  void standInOnASecondDownNodeIsReplaced() {
    start(WEB);
    cluster.state(cluster.task(outage(WAIT)).node(), DOWN);
    cluster.settle();
    assertEquals(3, cluster.tasks(id).size());
    assertRunnable(original, newest());
  }

  @Test
  void failedStandInFollowsTheRestartPolicy() {
    start(attempts(restart(WEB, RestartCondition.ANY, WAIT), 1, Duration.ZERO));
    report(outage(WAIT), TaskState.FAILED);
    assertRunnable(original);
    cluster.advanceTime(WAIT);
    assertRunnable(original, newest());
    report(newest(), TaskState.FAILED);
    cluster.advanceTime(Duration.ofHours(1));
    assertRunnable(original);
  }

  @ParameterizedTest
  @EnumSource(names = {"STARTING", "FAILED"})
  void abandonedStandInDoesNotRestartAReplicaThatCompletes(TaskState standIn) {
    cluster.historyLimit(1);
    start(restart(WEB, RestartCondition.ON_FAILURE, WAIT));
    report(outage(WAIT), standIn);
    state(READY);
    cluster.advanceTime(WAIT);
    report(original, TaskState.COMPLETE);
    cluster.run();
    assertRunnable();
  }

  @Test
  void updateReplacesAStandInThatNeverBecomesHealthy() {
    start(WEB);
    TaskId stuck = outage(WAIT);
    cluster.update(id, image(WEB, "fixed"));
    cluster.settle();
    assertFalse(cluster.task(stuck).isRunnable());
    assertRunnable(original, newest());
  }

  @Test
  void originalKeepsItsVolumeIfItReturnsFirst() {
    cluster.rescheduleAfter("5m");
    start(volume(WEB, "data"));
    outage(Duration.ofMinutes(5));
    state(READY);
    cluster.run();
    report(original, TaskState.FAILED);
    assertEquals(a, cluster.task(newest()).node());
  }

  @Test
  void atMostOneTaskSurvivesAnOutageBelowItsLimit() {
    start(label(WEB, OnDisconnect.LABEL, "stop=30s"));
    state(DOWN);
    cluster.advanceTime(WAIT.minusSeconds(5));
    assertRunnable(original);
  }

  @Test
  void jobWaitsThirtySeconds() {
    start(JOB);
    assertWaits();
  }

  @Test
  void embeddedTaskWaitsThirtySeconds() {
    cluster.runtimes(a, "embedded");
    start(with(WEB, spec -> spec.getTaskBuilder().getGenericBuilder().setKind("embedded")));
    assertWaits();
  }

  @Test
  void jobWaitsThirtySecondsForANodeThatFailsDuringItsDrain() {
    start(JOB);
    cluster.availability(a, Availability.DRAIN);
    Drain drain = new Drain(cluster.now(), cluster.now().plusSeconds(300), true, false, false);
    cluster.apply(new Change.PutNode(cluster.node(a).withDrain(drain)));
    cluster.advanceTime(WAIT);
    assertWaits();
  }

  private void assertWaits() {
    state(DOWN);
    cluster.advanceTime(WAIT.minusMillis(1));
    assertRunnable(original);
    cluster.advanceTime(Duration.ofMillis(1));
    assertEquals(2, cluster.tasks(id).size());
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "COMPLETE"})
  void lateResultCountsOnce(TaskState standInState) {
    start(label(JOB, RescheduleDelay.LABEL, "0s"));
    TaskId standIn = outage(Duration.ZERO);
    report(standIn, TaskState.RUNNING);
    state(READY);
    cluster.report(original, TaskState.COMPLETE);
    cluster.report(standIn, standInState);
    assertEquals(1, cluster.snapshot().tasksOf(id).completed());
    cluster.settle();
    assertRunnable(original);
    assertEquals(1, cluster.snapshot().tasksOf(id).completed());
  }

  @Test
  void runningStandInOfAJobStaysIfTheNodeReturnsWithoutAResult() {
    start(JOB);
    TaskId standIn = outage(WAIT);
    report(standIn, TaskState.RUNNING);
    state(READY);
    cluster.advanceTime(Failover.RESULT_WITHIN);
    assertRunnable(standIn);
  }

  @Test
  void standInOfAJobStopsIfTheOriginalMayHaveFinished() {
    start(JOB);
    outage(WAIT);
    cluster.state(a, READY);
    cluster.apply(
        Change.AdvanceTask.report(
            original,
            TaskStatus.of(TaskState.FAILED, cluster.now(), "failed")
                .withErr(TaskPhrase.JOB_EXITED_UNOBSERVED.text())));
    cluster.settle();
    cluster.advanceTime(Duration.ofHours(1));
    cluster.settle();
    assertRunnable();
  }

  @Test
  void jobEndsIfItsStandInFailsPermanently() {
    start(restart(JOB, RestartCondition.NONE, WAIT));
    report(outage(WAIT), TaskState.FAILED);
    assertRunnable();
  }

  /** Each step also checks that the controllers agree, and that none missed a change. */
  @Property(tries = 200)
  void anyOrderOfOutagesReportsAndUpdatesEndsWithOneTask(@ForAll long seed) {
    new FailoverTest().runRandomSteps(new Random(seed));
  }

  private void runRandomSteps(Random random) {
    UpdateOrder order = random.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST;
    ServiceSpec web =
        update(WEB, config -> config.setOrder(order).setFailureAction(FailureAction.CONTINUE));
    ServiceSpec spec = List.of(web, web, bind(web, "/data"), JOB).get(random.nextInt(4));
    start(spec);
    StringBuilder trace = new StringBuilder(order.name());
    for (int i = 0; i < 40 && !cluster.liveTasks(id).isEmpty(); i++) {
      List<Task> live = cluster.liveTasks(id);
      Task task = live.get(random.nextInt(live.size()));
      boolean up = task.occupiesNode() && !cluster.node(task.node()).isDown();
      int step = random.nextInt(9);
      if (step < 3 && task.occupiesNode()) {
        cluster.state(task.node(), up ? DOWN : READY);
      } else if (step < 5 && up) {
        cluster.report(
            task.id(),
            step == 3 ? TaskState.FAILED : task.isHeld() ? TaskState.READY : TaskState.RUNNING);
      } else if (step == 5 && !spec.equals(JOB)) {
        cluster.update(id, image(spec, "v" + random.nextInt(3)));
      } else if (step == 6 && TaskMoves.canMove(cluster.snapshot(), task)) {
        cluster.apply(TaskMoves.restart(task));
      }
      cluster.advanceTime(Duration.ofSeconds(random.nextInt(20)));
      trace.append("\nstep " + step + ", down " + cluster.snapshot().down().keys());
      cluster
          .liveTasks(id)
          .forEach(t ->
              trace.append(
                  List.of(
                      t.id(),
                      t.node(),
                      t.state(),
                      t.template().spec().getContainer().getImage(),
                      t.attempt().cause())));
    }
    cluster.snapshot().down().keys().forEach(node -> cluster.state(node, READY));
    for (int i = 0; i < 3; i++) {
      cluster.advanceTime(RestartDelay.MAX);
      cluster.run();
    }
    assertEquals(
        List.of(TaskState.RUNNING),
        cluster.liveTasks(id).stream().map(Task::state).toList(),
        trace::toString);
  }
}
