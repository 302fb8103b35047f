package dev.swarm.core.orchestration;

import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.LeaderHeapController;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests swarms whose stored services exceed the limits, which no request has checked. */
class OversizedServicesTest {
  /** A heap for 64 tasks in the swarm, and for 8 on the node. */
  private static final long HEAP = 1 << 20;

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId manager = cluster.node("manager");

  private void limit() {
    cluster.heap(manager, NodeRole.MANAGER, HEAP);
  }

  private List<Task> onManager(ServiceId service) {
    return cluster.liveTasks(service).stream().filter(task -> task.node().equals(manager)).toList();
  }

  @Test
  void onlyTheLargestServicesGoShort() {
    limit();
    ServiceId web = cluster.service(replicated("web", 1_000_000));
    ServiceId batch = cluster.job(job("batch", 1_000_000, 1_000_000));
    ServiceId db = cluster.service(replicated("db", 4));
    cluster.settle();

    assertEquals(30, cluster.tasks(web).size());
    assertEquals(30, cluster.tasks(batch).size());
    assertEquals(4, cluster.tasks(db).size());
  }

  @Test
  void correctionTakesEffectAndMakesRoomForAnotherService() {
    limit();
    ServiceId web = cluster.service(replicated("web", 1_000_000));
    ServiceId api = cluster.service(replicated("api", 50));
    cluster.run();
    assertEquals(32, cluster.liveTasks(api).size());

    cluster.submit(replicated("web", 2));

    assertEquals(2, cluster.liveTasks(web).size());
    assertEquals(50, cluster.liveTasks(api).size());
  }

  @Test
  void largerHeapGivesAServiceItsMissingTasks() {
    limit();
    ServiceId web = cluster.running(replicated("web", 100));
    assertEquals(64, cluster.tasks(web).size());

    cluster.heap(manager, NodeRole.MANAGER, 2 * HEAP);
    cluster.settle();

    assertEquals(100, cluster.tasks(web).size());
  }

  @Test
  void runningTasksStayAndPendingOnesBeyondTheLimitGo() {
    ServiceId web = cluster.running(replicated("web", 70));
    List<Task> running = cluster.tasks(web);
    cluster.state(manager, Node.State.DISCONNECTED);
    cluster.update(web, replicated("web", 500));
    cluster.settle();
    assertEquals(500, cluster.tasks(web).size());

    limit();
    cluster.failOver();
    cluster.settle();

    assertEquals(
        running.stream().map(Task::id).toList(),
        cluster.tasks(web).stream().map(Task::id).toList());
  }

  @Test
  void newLeaderKnowsItsHeapBeforeItCreatesATask() {
    var upgraded =
        new ClusterFixture(Controllers.ALL.startingWith(new LeaderHeapController(manager, HEAP)));
    cluster.heap(manager, NodeRole.MANAGER, 0);
    ServiceId web = cluster.service(replicated("web", 1_000_000));
    upgraded.startFrom(cluster.snapshot());

    upgraded.settle();

    assertEquals(64, upgraded.tasks(web).size());
    assertTrue(upgraded.snapshot().tasksOf(web).numbers().gaps().isEmpty());
  }

  @Test
  void nodeTakesNoMoreTasksThanItsHeapHolds() {
    limit();
    ServiceId web = cluster.running(replicated("web", 9));
    assertEquals(8, onManager(web).size());
    Task pending = cluster.only(cluster.tasks(web).stream().filter(Task::isUnscheduled).toList());
    assertEquals(
        "no suitable node (the daemon's heap is too small for more tasks on 1 node)",
        pending.status().err());
  }

  @Test
  void fullNodeCompletesARollingUpdate() {
    limit();
    ServiceSpec spec =
        update(
            replicated("web", 8),
            config -> config.setParallelism(1).getMonitorBuilder().setNanos(1));
    ServiceId web = cluster.running(spec);

    cluster.submit(image(spec, "next"));
    for (int i = 0; i < 20; i++) {
      cluster.advanceTime(Duration.ofSeconds(10));
      cluster.run();
    }

    assertEquals(8, onManager(web).size());
    assertTrue(onManager(web).stream().allMatch(cluster.service(web).template()::isCurrent));
  }

  @Test
  void nodeRegistersOnlyAfterItsSurplusAssignmentsAreGone() {
    ServiceId db = cluster.service(replicated("db", 1));
    ServiceId web = cluster.service(replicated("web", 50));
    cluster.settle();
    List<Task> writer = cluster.tasks(db);
    limit();
    assertInstanceOf(Verdict.Rejected.class, register());

    cluster.settle();

    assertInstanceOf(Verdict.Accepted.class, register());
    assertEquals(8, onManager(web).size());
    assertEquals(writer, cluster.tasks(db));
  }

  private Verdict<?> register() {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "new");
    return NodeDecisions.register(manager, cluster.node(manager).description(), "10.0.0.1")
        .decide(cluster.snapshot(), context);
  }

  @Test
  void unlimitedHistoryEndsAtTheLimitOfTheNode() {
    assertEquals(40, longestHistory());
  }

  @Test
  void unlimitedHistoryEndsAtTheLimitOfTheManagers() {
    cluster.node("worker");
    cluster.availability(manager, Availability.DRAIN);
    assertEquals(64, longestHistory());
  }

  private int longestHistory() {
    cluster.historyLimit(-1);
    limit();
    ServiceId web = cluster.running(replicated("web", 1));
    int most = 0;
    for (int i = 0; i < 80; i++) {
      cluster.report(cluster.only(cluster.liveTasks(web)).id(), TaskState.FAILED);
      cluster.settle();
      cluster.advanceTime(Duration.ofMinutes(10));
      cluster.run();
      most = Math.max(most, cluster.tasks(web).size());
    }
    return most;
  }
}
