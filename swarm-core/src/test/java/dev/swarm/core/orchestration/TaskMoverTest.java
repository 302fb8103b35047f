package dev.swarm.core.orchestration;

import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TaskMoverTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  private static ServiceSpec web(int count, UpdateOrder order) {
    return update(replicated("web", count), config -> config.setOrder(order).setParallelism(1));
  }

  private List<Task> restartAll(ServiceId service) {
    List<Task> tasks = cluster.liveTasks(service);
    cluster.apply(tasks.stream().map(TaskMoves::restart).toArray(Change[]::new));
    cluster.settle();
    return tasks;
  }

  private void finish(ServiceId service) {
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    assertEquals(List.of(), TaskMoves.of(cluster.snapshot(), service, cluster.now()));
  }

  private long survivors(List<Task> before) {
    return before.stream()
        .flatMap(old -> cluster.snapshot().tasks().find(old.id()).stream())
        .filter(Task::isRunnable)
        .count();
  }

  private void assertRestartedInPlace(ServiceId service, List<Task> before) {
    List<Task> after = cluster.liveTasks(service);
    assertEquals(
        before.stream().collect(Collectors.toMap(Task::slot, Task::node)),
        after.stream().collect(Collectors.toMap(Task::slot, Task::node)));
    assertTrue(after.stream().allMatch(task -> task.attempt().cause() == Cause.Plain.RESTARTED));
  }

  @Test
  void restartReplacesOneTaskAtATimeOnItsOwnNode() {
    cluster.node("b");
    ServiceId web = cluster.running(web(3, UpdateOrder.STOP_FIRST));

    List<Task> before = restartAll(web);

    assertEquals(4, cluster.liveTasks(web).size());
    assertFalse(TaskMoves.canMove(cluster.snapshot(), before.getLast()));
    cluster.failOver();
    finish(web);
    assertRestartedInPlace(web, before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopFirstRestartFreesTheHostPortThatTheReplacementNeeds(boolean everywhere) {
    cluster.node("b");
    ServiceId web = cluster.running(port(everywhere ? global("web") : replicated("web", 2), 80));

    List<Task> before = restartAll(web);

    finish(web);
    assertRestartedInPlace(web, before);
  }

  @Test
  void startFirstRestartGivesUpIfNoNodeHasRoom() {
    ServiceId web = cluster.running(port(web(1, UpdateOrder.START_FIRST), 80));

    List<Task> before = restartAll(web);

    finish(web);
    assertEquals(before, cluster.liveTasks(web));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restartOnAPausedNodeGivesUpInsteadOfLeavingALocalVolume(boolean startFirst) {
    ServiceSpec spec = web(1, startFirst ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST);
    ServiceId web = cluster.running(volume(port(spec, 80), "data"));
    cluster.node("b");
    cluster.availability(a, Availability.PAUSE);

    List<Task> before = restartAll(web);

    finish(web);
    assertEquals(before, cluster.liveTasks(web));
  }

  @Test
  void rebalanceMovesToTheTargetOrNotAtAll() {
    ServiceId web = cluster.running(cpus(web(2, UpdateOrder.STOP_FIRST), 2));
    cluster.node("empty");
    NodeId small = cluster.node("small", 2, spec -> spec);

    cluster.liveTasks(web).forEach(task -> cluster.apply(TaskMoves.rebalance(task, small)));

    finish(web);
    assertEquals(List.of(a, small), cluster.liveTasks(web).stream().map(Task::node).toList());
  }

  @Test
  void moveWaitsForATargetThatHasNotRegisteredSinceTheElection() {
    ServiceId web = cluster.running(web(1, UpdateOrder.STOP_FIRST));
    NodeId b = cluster.node("b");
    cluster.state(b, Node.State.UNKNOWN);
    cluster.apply(TaskMoves.rebalance(cluster.only(cluster.liveTasks(web)), b));
    cluster.run();

    cluster.state(b, Node.State.READY);

    finish(web);
    assertEquals(b, cluster.only(cluster.liveTasks(web)).node());
  }

  @Test
  void failedStartFirstReplacementKeepsTheOldTasksAndDropsTheQueue() {
    ServiceId web = cluster.running(web(3, UpdateOrder.START_FIRST));
    List<Task> before = restartAll(web);

    cluster.report(cluster.liveTasks(web).getLast().id(), TaskState.FAILED);

    finish(web);
    assertEquals(before, cluster.liveTasks(web));
  }

  @Test
  void failureActionContinueRestartsTheRemainingTasks() {
    ServiceId web =
        cluster.running(
            update(
                replicated("web", 3),
                config -> config.setParallelism(1).setFailureAction(FailureAction.CONTINUE)));
    List<Task> before = restartAll(web);

    cluster.report(cluster.liveTasks(web).getLast().id(), TaskState.REJECTED);

    finish(web);
    assertEquals(1, survivors(before));
  }

  @Test
  void crashDuringTheUpdateDelayDropsTheQueueEvenWithoutTaskHistory() {
    cluster.historyLimit(0);
    ServiceId web =
        cluster.running(
            update(
                replicated("web", 3),
                config ->
                    config.setParallelism(1).setDelay(Durations.toWire(Duration.ofSeconds(3)))));
    List<Task> before = restartAll(web);
    cluster.run();

    cluster.report(cluster.liveTasks(web).getLast().id(), TaskState.FAILED);

    finish(web);
    assertEquals(2, survivors(before));
  }

  @Test
  void rollingUpdateSupersedesMoves() {
    ServiceSpec spec = web(3, UpdateOrder.START_FIRST);
    ServiceId web = cluster.running(spec);
    restartAll(web);

    cluster.update(web, image(spec, "new"));

    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    finish(web);
    Cause updated = new Cause.SpecChanged(cluster.service(web).specVersion());
    assertEquals(
        List.of(updated, updated, updated),
        cluster.liveTasks(web).stream().map(task -> task.attempt().cause()).toList());
  }
}
