package dev.swarm.core.orchestration.drain;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;
import dev.swarm.v1.DrainedTask.State;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import docker.swarmkit.v1.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains node a, on which all tasks start, to node b. */
class GracefulDrainTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private final NodeId b = new NodeId("b");

  private static ServiceSpec startFirst(ServiceSpec spec) {
    return update(spec, config -> config.setOrder(UpdateOrder.START_FIRST).setParallelism(1));
  }

  private void setAvailability(Availability availability) {
    Node node = cluster.node(a);
    cluster.accept(
        NodeControl.update(
            UpdateNodeRequest.newBuilder()
                .setNodeId(a.value())
                .setNodeVersion(Version.newBuilder().setIndex(node.meta().version()))
                .setSpec(node.spec().toBuilder().setAvailability(availability))
                .build(),
            Voters.ALONE));
    cluster.settle();
  }

  private DrainNodeRequest.Builder request() {
    return DrainNodeRequest.newBuilder().setNodeId(a.value());
  }

  private void drain(DrainNodeRequest.Builder request) {
    cluster.accept(DrainControl.start(request.build()));
    cluster.settle();
  }

  private DrainStatus status() {
    return DrainReport.of(cluster.snapshot(), cluster.node(a), cluster.now());
  }

  private List<State> states() {
    return status().getTasksList().stream().map(DrainedTask::getState).toList();
  }

  private List<NodeId> nodesOf(ServiceId service) {
    return cluster.liveTasks(service).stream().map(Task::node).toList();
  }

  private void reportNewest(ServiceId service, TaskState state) {
    cluster.report(cluster.liveTasks(service).getLast().id(), state);
    cluster.settle();
  }

  @Test
  void nodeUpdateKeepsStartFirstTaskUntilItsReplacementIsHealthy() {
    ServiceId web = cluster.running(startFirst(replicated("web", 1)));
    TaskId old = cluster.only(cluster.liveTasks(web)).id();
    cluster.node("b");

    setAvailability(Availability.DRAIN);
    reportNewest(web, TaskState.STARTING);

    assertEquals(List.of(a, b), nodesOf(web));
    assertEquals(
        "waiting for the new task on b to become healthy", status().getTasks(0).getMessage());

    cluster.failOver();
    reportNewest(web, TaskState.RUNNING);

    assertEquals(List.of(b), nodesOf(web));
    assertEquals(new Cause.Drained(a), cluster.task(old).attempt().cause());
    assertEquals(List.of(State.STOPPING), states());
    cluster.run();
    assertEquals(List.of(State.MOVED), states());
    assertTrue(status().getComplete());
  }

  @Test
  void nodeUpdateIgnoresParallelismAndStopsOtherTasksImmediately() {
    ServiceId web = cluster.running(startFirst(replicated("web", 2)));
    ServiceId plain = cluster.running(replicated("plain", 2));
    ServiceId fenced =
        cluster.running(label(startFirst(replicated("one", 1)), OnDisconnect.LABEL, "stop=30s"));
    ServiceId agent = cluster.running(startFirst(global("agent")));
    cluster.node("b");

    setAvailability(Availability.DRAIN);

    assertEquals(List.of(a, a, b, b), nodesOf(web));
    assertEquals(List.of(b, b), nodesOf(plain));
    assertEquals(List.of(b), nodesOf(fenced));
    assertEquals(List.of(b), nodesOf(agent));
  }

  @Test
  void invalidRequestsAreRejected() {
    for (DrainNodeRequest.Builder request :
        List.of(
            request().setDeadline(Durations.toWire(Duration.ofSeconds(-1))),
            request().setDeadline(Durations.toWire(Duration.ofDays(8))),
            request().setStopPinned(true).setLeaveVolumes(true),
            request().setNodeId(""))) {
      assertEquals(
          Optional.of(Rejection.Kind.INVALID),
          DrainControl.check(cluster.snapshot(), request.build()).map(Rejection::kind));
    }
  }

  @Test
  void drainMovesStopFirstReplicasWithinParallelismAndDelay() {
    ServiceId web =
        cluster.running(
            update(
                replicated("web", 3),
                config ->
                    config.setParallelism(2).setDelay(Durations.toWire(Duration.ofSeconds(10)))));
    cluster.node("b");

    drain(request());

    assertEquals(List.of(State.STARTING, State.STARTING, State.QUEUED), states());
    assertEquals(3, cluster.snapshot().tasksOf(web).running(), "the image is pulled first");

    cluster.run();
    cluster.failOver();
    cluster.advanceTime(Duration.ofSeconds(9));

    assertEquals(List.of(State.MOVED, State.MOVED, State.QUEUED), states());
    assertEquals(
        "waiting for other tasks of web (update parallelism 2)", status().getTasks(2).getMessage());

    cluster.advanceTime(Duration.ofSeconds(1));
    cluster.run();

    assertEquals(List.of(b, b, b), nodesOf(web));
    assertTrue(status().getComplete());
  }

  @Test
  void failedReplacementIsRetriedWithBackoffUntilTheDeadlineStopsTheOldTask() {
    ServiceId web = cluster.running(startFirst(replicated("web", 1)));
    cluster.node("b");
    drain(request().setDeadline(Durations.toWire(Duration.ofMinutes(1))));

    reportNewest(web, TaskState.FAILED);
    assertEquals(List.of(a), nodesOf(web));
    assertEquals(List.of(State.PENDING), states());

    cluster.advanceTime(Duration.ofSeconds(59));
    assertEquals(List.of(a, b), nodesOf(web));

    cluster.failOver();
    cluster.advanceTime(Duration.ofSeconds(1));
    assertEquals(List.of(b), nodesOf(web));
    cluster.run();
    assertTrue(status().getComplete());
    assertTrue(status().getTasks(0).getForced());
  }

  @Test
  void activatingTheNodeCancelsTheReplacement() {
    ServiceId web = cluster.running(startFirst(replicated("web", 2)));
    List<Task> before = cluster.liveTasks(web);
    cluster.node("b");
    drain(request());

    setAvailability(Availability.ACTIVE);
    cluster.advanceTime(Duration.ofHours(1));

    assertEquals(before, cluster.liveTasks(web));
    assertTrue(cluster.snapshot().tasksOf(web).moves().isEmpty());
    assertFalse(status().getDraining());
  }

  @Test
  void nodeFailureDuringTheDrainReplacesAllItsTasksImmediately() {
    ServiceId web = cluster.running(startFirst(replicated("web", 3)));
    cluster.node("b");
    drain(request());

    cluster.state(a, Node.State.DOWN);
    cluster.settle();

    assertEquals(List.of(b, b, b), nodesOf(web));
  }

  @Test
  void globalTasksStopLastAndDoNotBlockTheDrain() {
    ServiceId web = cluster.running(startFirst(replicated("web", 1)));
    TaskId old = cluster.only(cluster.liveTasks(web)).id();
    ServiceId agent = cluster.running(global("agent"));
    cluster.node("b");

    drain(request());
    assertEquals(List.of(a, b), nodesOf(agent));

    reportNewest(web, TaskState.RUNNING);
    assertEquals(List.of(b), nodesOf(agent));
    cluster.report(old, TaskState.SHUTDOWN);
    assertTrue(status().getComplete());
  }

  @Test
  void taskThatFitsNowhereElseRunsUntilTheDeadlineUnlessThatIsAccepted() {
    ServiceId web = cluster.running(replicated("web", 2));

    drain(request());
    cluster.run();
    assertEquals(2, cluster.snapshot().tasksOf(web).running());
    assertTrue(
        status().getTasks(0).getMessage().startsWith("waiting for a node: no suitable node"));

    drain(request().setAllowPending(true));
    cluster.run();
    assertEquals(List.of(State.STOPPED, State.STOPPED), states());
    assertTrue(status().getComplete());
  }

  @Test
  void pinnedTasksStopAfterTheOthersAndReturnToTheirNode() {
    ServiceId db = cluster.running(volume(replicated("db", 1), "data"));
    ServiceId pinned = cluster.running(constraint(replicated("pinned", 1), "node.hostname==a"));
    ServiceId web = cluster.running(startFirst(replicated("web", 1)));
    cluster.node("b");

    drain(request().setStopPinned(true));
    assertEquals(List.of(a, NodeId.NONE), nodesOf(db));
    assertEquals(List.of(a, NodeId.NONE), nodesOf(pinned));

    cluster.run();
    assertEquals(List.of(State.STOPPED, State.STOPPED, State.MOVED), states());

    cluster.state(a, Node.State.DOWN);
    cluster.failOver();
    cluster.advanceTime(Duration.ofHours(1));
    cluster.state(a, Node.State.READY);
    cluster.run();
    assertEquals(List.of(NodeId.NONE), nodesOf(db));
    assertTrue(status().getTasksList().stream().noneMatch(DrainedTask::getForced));

    setAvailability(Availability.ACTIVE);
    cluster.run();
    assertEquals(List.of(a), nodesOf(db));
    assertEquals(List.of(a), nodesOf(pinned));
    assertEquals(List.of(b), nodesOf(web));
    assertEquals(1, cluster.snapshot().tasksOf(db).running());
  }

  @Test
  void stoppedTaskWaitsForItsVolumeIfAnotherTaskTakesItsRoom() {
    ServiceId db = cluster.running(cpus(volume(replicated("db", 1), "data"), 4));
    cluster.node("b");
    drain(request().setStopPinned(true));
    cluster.run();
    ServiceSpec other = cpus(constraint(replicated("other", 1), "node.hostname==a"), 4);
    ServiceId otherId = cluster.running(other);

    cluster.availability(a, Availability.ACTIVE);
    cluster.apply(new Change.AssignTask(cluster.only(cluster.liveTasks(otherId)).id(), a));
    cluster.run();
    String error = cluster.only(cluster.liveTasks(db)).status().err();
    assertTrue(error.startsWith("waiting for node a, which has volume data but cannot run"), error);

    cluster.update(otherId, replicas(other, 0));
    cluster.run();
    assertEquals(List.of(a), nodesOf(db));
  }

  @Test
  void drainGoesBeforeTheRestOfARollingUpdateAndSharesItsParallelism() {
    ServiceSpec spec = startFirst(replicated("web", 3));
    cluster.node("b");
    cluster.node("c");
    cluster.availability(a, Availability.PAUSE);
    ServiceId web = cluster.running(replicas(spec, 2));
    cluster.availability(a, Availability.ACTIVE);
    cluster.update(web, spec);
    cluster.run();
    cluster.availability(a, Availability.PAUSE);
    cluster.update(web, image(spec, "new"));
    cluster.settle();

    drain(request());
    assertEquals("waiting for the rolling update of web", status().getTasks(0).getMessage());

    reportNewest(web, TaskState.RUNNING);
    assertEquals(1, cluster.liveTasks(web, 2).size());
    assertEquals(2, cluster.liveTasks(web, 3).size());

    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    assertTrue(status().getComplete());
    assertEquals(UpdateState.COMPLETED, UpdateRules.state(cluster.service(web)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainFinishesWithRulesBetweenServices(boolean followerStartsFirst) {
    ServiceSpec sidecar = label(replicated("a-sidecar", 2), PlacementRules.WITH_LABEL, "web");
    ServiceId follower = cluster.service(followerStartsFirst ? startFirst(sidecar) : sidecar);
    ServiceId web =
        cluster.running(
            label(startFirst(replicated("web", 1)), PlacementRules.CONFLICTS_LABEL, "batch*"));
    cluster.node("b");
    cluster.running(replicated("batch", 1));
    NodeId c = cluster.node("c");

    drain(request().setAllowPending(true));
    assertEquals(2, cluster.snapshot().tasksOf(follower).running());
    cluster.run();

    assertEquals(List.of(c), nodesOf(web));
    assertEquals(List.of(c, c), nodesOf(follower));
    assertEquals(List.of(State.MOVED, State.MOVED, State.MOVED), states());
  }

  @Test
  void scalingDownRemovesReplicasOnTheDrainingNodeFirst() {
    ServiceSpec spec = startFirst(replicated("web", 1));
    ServiceId web = cluster.running(spec);
    cluster.node("b");
    cluster.update(web, replicas(spec, 2));
    cluster.run();
    TaskId onB = cluster.only(cluster.liveTasks(web, 2)).id();
    drain(request());

    cluster.update(web, spec);
    cluster.run();

    assertEquals(onB, cluster.only(cluster.liveTasks(web)).id());
    assertTrue(status().getComplete());
  }

  @Test
  void drainWaitsForAStopFirstReplacementEvenWithoutTaskHistory() {
    cluster.historyLimit(0);
    ServiceId web = cluster.running(replicated("web", 1));
    TaskId old = cluster.only(cluster.liveTasks(web)).id();
    cluster.node("b");
    drain(request());
    reportNewest(web, TaskState.READY);

    cluster.report(old, TaskState.SHUTDOWN);
    cluster.settle();

    assertFalse(cluster.snapshot().tasks().contains(old));
    assertEquals(List.of(State.STARTING), states());
  }

  private TaskId runningJob(ServiceSpec spec) {
    ServiceId job = cluster.job(restart(spec, RestartCondition.NONE, Duration.ZERO));
    cluster.run();
    return cluster.only(cluster.liveTasks(job)).id();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainWaitsForARunningJobWhichIsNotRunAgain(boolean global) {
    ServiceId agent = cluster.running(global("agent"));
    TaskId job = runningJob(global ? globalJob("job") : job("job", 1, 1));
    cluster.node("b");

    drain(request());
    cluster.failOver();
    cluster.advanceTime(Duration.ofMinutes(4));
    cluster.run();
    assertTrue(cluster.task(job).isRunnable());
    assertEquals("waiting for the job to finish", status().getTasks(0).getMessage());
    assertFalse(status().getComplete());
    assertEquals(List.of(a, b), nodesOf(agent));

    cluster.report(job, TaskState.COMPLETE);
    cluster.run();
    assertEquals("completed", status().getTasks(0).getMessage());
    assertTrue(status().getComplete());
    assertEquals(List.of(b), nodesOf(agent));
    assertEquals(
        1,
        cluster.snapshot().tasksIn(cluster.task(job).serviceId(), cluster.task(job).slot()).size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadlineStopsARunningJob(boolean global) {
    TaskId job = runningJob(global ? globalJob("job") : job("job", 1, 1));
    cluster.node("b");

    drain(request());
    cluster.advanceTime(Drain.DEFAULT_DEADLINE);
    cluster.run();

    assertEquals(new Cause.DrainDeadline(a), cluster.task(job).attempt().cause());
    assertTrue(status().getComplete());
    assertTrue(status().getTasks(0).getForced());
  }

  @Test
  void nodeUpdateStopsARunningJobImmediately() {
    TaskId job = runningJob(job("job", 1, 1));

    setAvailability(Availability.DRAIN);

    assertFalse(cluster.task(job).isRunnable());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pinnedTaskStopsWhenTheLastJobHasFinished(boolean global) {
    ServiceId db = cluster.running(volume(replicated("db", 1), "data"));
    TaskId job = runningJob(global ? globalJob("job") : job("job", 1, 1));
    cluster.node("b");

    drain(request().setStopPinned(true));
    cluster.run();
    assertEquals(List.of(a, NodeId.NONE), nodesOf(db));

    cluster.report(job, TaskState.COMPLETE);
    cluster.run();
    assertEquals(List.of(NodeId.NONE), nodesOf(db));
    assertTrue(status().getComplete());
  }

  @Test
  void volumeOfARunningJobMovesAfterTheJobHasFinished() {
    Daemons.install(cluster, a);
    TaskId job = runningJob(volume(job("backup", 1, 1), "data"));
    cluster.running(volume(replicated("db", 1), "data"));
    Daemons.install(cluster, cluster.node("b"));

    drain(request().setMoveVolumes(true));
    cluster.run();
    assertEquals(0, status().getVolumeMovesCount());

    cluster.report(job, TaskState.COMPLETE);
    cluster.run();
    assertEquals("b", status().getVolumeMoves(0).getDestinationNodeName());
  }
}
