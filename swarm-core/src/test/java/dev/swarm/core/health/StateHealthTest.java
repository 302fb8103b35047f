package dev.swarm.core.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the health facts about tasks, nodes and networks that are derived from a snapshot. */
class StateHealthTest {
  private final Stage stage = new Stage();

  @Test
  void pendingTasksAreCountedByReason() {
    stage.node("a");
    var _ = stage.service(Specs.constraint(Specs.replicated("web", 3), "node.labels.disk==ssd"));
    var _ = stage.service(Specs.replicated("runs", 2));
    stage.settle();
    List<PendingTasks> pending = PendingTasks.of(stage.snapshot());
    assertEquals(1, pending.size());
    assertEquals("web", pending.getFirst().service());
    assertEquals(3, pending.getFirst().count());
    assertEquals(
        "no suitable node (scheduling constraints not satisfied on 1 node: node.labels.disk==ssd)",
        pending.getFirst().reason());
  }

  @Test
  void nodesAreSortedByNameAndHaveTheirLastHeartbeat() {
    NodeId b = stage.node("b");
    NodeId a = stage.node("a");
    stage.state(b, Node.State.DOWN);
    var beat = new NodeHealth.Beat(Duration.ofMillis(300), Optional.empty());
    List<NodeHealth> nodes = NodeHealth.of(stage.snapshot(), Map.of(a, beat));
    assertEquals(List.of(a, b), nodes.stream().map(NodeHealth::id).toList());
    assertEquals(
        List.of(Optional.of(beat), Optional.empty()),
        nodes.stream().map(NodeHealth::beat).toList());
    assertEquals(Node.State.DOWN, nodes.getLast().state());
  }

  @Test
  void networkReportsItsAddressCapacityAndNodeCount() {
    NodeId node = stage.stock(stage.node("a"));
    var _ =
        stage.network(
            NetworkSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("blue"))
                .build());
    var _ = stage.service(Specs.network(Specs.replicated("web", 2), "blue"));
    stage.settle();
    NetworkHealth blue = NetworkHealth.of(stage.snapshot()).getFirst();
    assertEquals("blue", blue.name());
    assertEquals(253, blue.addresses());
    assertEquals(stage.snapshot().tasksOn(node).tasks().size(), 2);
    assertEquals(1, blue.nodes());
  }
}
