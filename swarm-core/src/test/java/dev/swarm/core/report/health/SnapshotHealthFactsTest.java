package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotHealthFactsTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  @Test
  void pendingTasksAreCountedByReason() {
    clusterFixture.node("a");
    var _ =
        clusterFixture.service(
            ServiceSpecFixtures.constraint(
                ServiceSpecFixtures.replicated("web", 3), "node.labels.disk==ssd"));
    var _ = clusterFixture.service(ServiceSpecFixtures.replicated("runs", 2));
    clusterFixture.settle();
    List<PendingTasks> pending = PendingTasks.of(clusterFixture.snapshot());
    assertEquals(1, pending.size());
    assertEquals("web", pending.getFirst().service());
    assertEquals(3, pending.getFirst().count());
    assertEquals(
        "no suitable node (scheduling constraints not satisfied on 1 node: node.labels.disk==ssd)",
        pending.getFirst().reason());
  }

  @Test
  void nodesAreSortedByNameAndHaveTheirLastHeartbeat() {
    NodeId b = clusterFixture.node("b");
    NodeId a = clusterFixture.node("a");
    clusterFixture.state(b, Node.State.DOWN);
    var heartbeat = new NodeHealth.Beat(Duration.ofMillis(300), Optional.empty(), List.of());
    List<NodeHealth> nodes = NodeHealth.of(clusterFixture.snapshot(), Map.of(a, heartbeat));
    assertEquals(List.of(a, b), nodes.stream().map(NodeHealth::id).toList());
    assertEquals(
        List.of(Optional.of(heartbeat), Optional.empty()),
        nodes.stream().map(NodeHealth::beat).toList());
    assertEquals(Node.State.DOWN, nodes.getLast().state());
  }

  @Test
  void networkReportsItsAddressCapacityAndNodeCount() {
    NodeId node = clusterFixture.makeDockerEngineNode(clusterFixture.node("a"));
    var _ =
        clusterFixture.network(
            NetworkSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("blue"))
                .build());
    var _ =
        clusterFixture.service(
            ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("web", 2), "blue"));
    clusterFixture.settle();
    NetworkHealth blue = NetworkHealth.of(clusterFixture.snapshot()).getFirst();
    assertEquals("blue", blue.name());
    assertEquals(253, blue.addresses());
    assertEquals(clusterFixture.snapshot().tasksOn(node).tasks().size(), 2);
    assertEquals(1, blue.nodes());
  }
}
