package dev.swarm.core.placement.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SchedulerTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  @Test
  void pendingErrorListsEachReasonWithNodeCount() {
    clusterFixture.node("small", 1, spec -> spec);
    clusterFixture.node("small2", 1, spec -> spec);
    clusterFixture.availability(clusterFixture.node("drained"), Availability.DRAIN);
    clusterFixture.label(clusterFixture.node("elsewhere"), "zone", "b");
    ServiceSpec spec =
        ServiceSpecFixtures.constraint(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("web", 1), 2),
            "node.labels.zone!=b");
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    assertEquals(
        "no suitable node (1 node not available for new tasks; "
            + "scheduling constraints not satisfied on 1 node: node.labels.zone!=b; "
            + "insufficient resources on 2 nodes)",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());
  }

  @Test
  void pendingErrorNamesUnmetConstraints() {
    clusterFixture.label(clusterFixture.node("a"), "zone", "a");
    clusterFixture.node("b");
    clusterFixture.node("c");
    ServiceSpec spec =
        ServiceSpecFixtures.constraint(
            ServiceSpecFixtures.replicated("web", 1), "node.labels.zone == a");
    ServiceId id =
        clusterFixture.service(ServiceSpecFixtures.constraint(spec, "node.labels.disk==ssd"));
    ServiceId everywhere =
        clusterFixture.service(
            ServiceSpecFixtures.constraint(ServiceSpecFixtures.global("all"), "node.role==worker"));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (scheduling constraints not satisfied on 3 nodes:"
            + " node.labels.zone==a on 2, node.labels.disk==ssd on 1)",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());
    assertEquals(3, clusterFixture.liveTasks(everywhere).size());
    clusterFixture.label(new NodeId("a"), "disk", "ssd");
    clusterFixture.settle();
    assertEquals(new NodeId("a"), clusterFixture.only(clusterFixture.liveTasks(id)).node());
  }

  @Test
  void imageMountStaysPendingWithoutEngineSupport() {
    clusterFixture.node("old");
    ServiceSpec.Builder spec = ServiceSpecFixtures.replicated("web", 1).toBuilder();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.IMAGE)
        .setSource("tools")
        .setTarget("/tools");
    ServiceId id = clusterFixture.service(spec.build());
    clusterFixture.settle();
    assertEquals(
        "no suitable node (missing plugin on 1 node: mount image)",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());
  }

  @Test
  void pendingErrorReportsClusterWithoutNodes() {
    ServiceId id = clusterFixture.service(ServiceSpecFixtures.replicated("web", 1));
    clusterFixture.settle();
    assertEquals(
        "no suitable node (there are no nodes)",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());
  }

  @Test
  void nodeWithUnresponsiveEngineKeepsTasksAndGetsNoNewOnes() {
    NodeId node = clusterFixture.node("n");
    ServiceId old = clusterFixture.service(ServiceSpecFixtures.replicated("old", 1));
    clusterFixture.settle();
    clusterFixture.simulateAgents();
    clusterFixture.runtimes(node, Node.ENGINE_AWAY);
    ServiceId id = clusterFixture.service(ServiceSpecFixtures.replicated("web", 1));
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(old)).state());
    assertEquals(node, clusterFixture.only(clusterFixture.liveTasks(old)).node());
    assertEquals(
        "no suitable node (container engine not responding on 1 node)",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());
    clusterFixture.runtimes(node, "container");
    clusterFixture.settle();
    assertEquals(node, clusterFixture.only(clusterFixture.liveTasks(id)).node());
  }

  @Test
  void newNodeReceivesPendingTasks() {
    ServiceId id = clusterFixture.service(ServiceSpecFixtures.replicated("web", 2));
    clusterFixture.settle();
    NodeId node = clusterFixture.node("n");
    clusterFixture.settle();
    assertEquals(
        List.of(node, node), clusterFixture.liveTasks(id).stream().map(Task::node).toList());
  }

  @Test
  void aNodeWhereTheServiceKeepsFailingIsTheLastChoice() {
    NodeId bad = clusterFixture.node("a-bad-one");
    NodeId good = clusterFixture.node("good");
    ServiceSpec spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.replicated("web", 1), RestartCondition.ANY, Duration.ZERO);
    clusterFixture.availability(good, Availability.PAUSE);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    for (int i = 0; i < 5; i++) {
      Task task = clusterFixture.only(clusterFixture.liveTasks(id));
      assertEquals(bad, task.node());
      clusterFixture.report(task.id(), TaskState.FAILED);
      if (i == 4) {
        clusterFixture.availability(good, Availability.ACTIVE);
      }
      clusterFixture.settle();
      clusterFixture.advanceTime(Duration.ofSeconds(10)); // wait out the restart backoff
    }
    assertEquals(good, clusterFixture.only(clusterFixture.liveTasks(id)).node());
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 3));
    clusterFixture.settle();
    assertEquals(
        3, clusterFixture.liveTasks(id).stream().filter(t -> t.node().equals(good)).count());

    clusterFixture.advanceTime(Duration.ofMinutes(6));
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 4));
    clusterFixture.settle();
    assertTrue(
        clusterFixture.liveTasks(id).stream().anyMatch(t -> t.node().equals(bad)),
        "it is forgiven");
  }

  @Test
  void failingNodeIsUsedIfItIsTheOnlyNode() {
    NodeId bad = clusterFixture.node("bad");
    ServiceId id =
        clusterFixture.service(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.replicated("web", 1), RestartCondition.ANY, Duration.ZERO));
    for (int i = 0; i < 7; i++) {
      clusterFixture.settle();
      clusterFixture.advanceTime(Duration.ofSeconds(40));
      clusterFixture.report(
          clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.FAILED);
    }
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofSeconds(40));
    assertEquals(bad, clusterFixture.only(clusterFixture.liveTasks(id)).node());
  }

  @Test
  void pendingTaskReservesResourcesFromItsOwnSpec() {
    clusterFixture.node("n", 2, spec -> spec);
    ServiceId full =
        clusterFixture.service(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("full", 1), 2));
    clusterFixture.settle();
    ServiceSpec large = ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("web", 1), 2);
    ServiceId id = clusterFixture.service(large);
    clusterFixture.settle();
    Task waiting = clusterFixture.only(clusterFixture.liveTasks(id));
    // The newest spec reserves nothing, but the pending task still does.
    clusterFixture.apply(
        new dev.swarm.core.store.Change.PutService(
            withSpec(id, ServiceSpecFixtures.cpus(large, 0))));
    clusterFixture.carryOut(clusterFixture.reconcileKey(new WaitingKey(id)));
    assertEquals(TaskState.PENDING, clusterFixture.task(waiting.id()).state());
    assertEquals(
        2_000_000_000, clusterFixture.snapshot().tasksOn(new NodeId("n")).load().nanoCpus());
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(full)).id(), TaskState.COMPLETE);
    clusterFixture.carryOut(clusterFixture.reconcileKey(new WaitingKey(id)));
    assertEquals(TaskState.ASSIGNED, clusterFixture.task(waiting.id()).state());
  }

  private dev.swarm.core.model.Service withSpec(ServiceId id, ServiceSpec spec) {
    var old = clusterFixture.service(id);
    return old.withSpec(
        spec,
        old.endpoint(),
        clusterFixture.snapshot().index() + 1,
        java.util.Optional.of(old.spec()));
  }

  @Test
  void twoPendingTasksDoNotOvercommitOneNode() {
    NodeId node = clusterFixture.node("n", 3, spec -> spec);
    clusterFixture.availability(node, Availability.ACTIVE);
    ServiceSpec spec =
        ServiceSpecFixtures.update(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.global("everywhere"), 2),
            u -> u.setOrder(UpdateOrder.START_FIRST));
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.RUNNING);
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.settle();
    assertEquals(2, clusterFixture.liveTasks(id).size(), "the new one waits for room");
    clusterFixture.apply(
        new dev.swarm.core.store.Change.CreateTask(
            new dev.swarm.core.model.TaskId("extra"),
            id,
            new dev.swarm.core.model.Slot.OnNode(node),
            node,
            TaskState.RUNNING,
            false));
    clusterFixture.report(clusterFixture.liveTasks(id).getFirst().id(), TaskState.COMPLETE);
    clusterFixture.settle();
    assertTrue(clusterFixture.snapshot().tasksOn(node).load().nanoCpus() <= 3_000_000_000L);
  }

  @Test
  void hostPortIsAssignedOncePerNode() {
    clusterFixture.node("a");
    clusterFixture.node("b");
    ServiceId first =
        clusterFixture.service(
            ServiceSpecFixtures.port(ServiceSpecFixtures.replicated("first", 3), 8080));
    clusterFixture.settle();
    List<NodeId> nodes =
        clusterFixture.liveTasks(first).stream().map(Task::node).filter(n -> !n.isNone()).toList();
    assertEquals(2, nodes.size());
    assertNotEquals(nodes.get(0), nodes.get(1));
    assertEquals(
        "no suitable node (host-mode port already in use on 2 nodes)",
        clusterFixture.liveTasks(first).stream()
            .filter(t -> t.node().isNone())
            .findFirst()
            .orElseThrow()
            .status()
            .err());
  }

  @Test
  void globalServiceSkipsExcludedNodeAndStaysPendingOnTooSmallNode() {
    NodeId small = clusterFixture.node("small", 1, spec -> spec);
    clusterFixture.node("big", 2, spec -> spec);
    clusterFixture.label(clusterFixture.node("other", 2, spec -> spec), "zone", "b");
    ServiceId id =
        clusterFixture.service(
            ServiceSpecFixtures.constraint(
                ServiceSpecFixtures.cpus(ServiceSpecFixtures.global("all"), 2),
                "node.labels.zone!=b"));
    clusterFixture.settle();
    assertEquals(
        2, clusterFixture.liveTasks(id).size()); // no task on the node that the constraint excludes
    Task waits =
        clusterFixture.liveTasks(id).stream()
            .filter(task -> task.node().equals(small))
            .findAny()
            .orElseThrow();
    assertEquals(TaskState.PENDING, waits.state());
    assertEquals("no suitable node (insufficient resources on 1 node)", waits.status().err());
  }
}
