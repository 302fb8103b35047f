package dev.swarm.core.loop.adopt;

import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the managers treat a node that changes between Docker Engine and the Swarm daemon. */
class NodeConversionTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.makeDockerEngineNode(cluster.node("n1"));

  private void returnAfterAMinuteWith(String pluginType, String... pluginNames) {
    cluster.state(node, Node.State.DOWN);
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    NodeDescription.Builder description = cluster.node(node).description().toBuilder();
    description.clearEngine();
    for (String name : pluginNames) {
      description.getEngineBuilder().addPluginsBuilder().setType(pluginType).setName(name);
    }
    cluster.accept(NodeDecisions.register(node, description.build(), "192.0.2.1"));
    cluster.run();
  }

  @Test
  void nodeKeepsItsStatefulTaskAndAddressesThroughConversionAndRevert() {
    NetworkSpec.Builder overlay = NetworkSpec.newBuilder();
    overlay.getAnnotationsBuilder().setName("back");
    String network = cluster.network(overlay.build()).orElseThrow().id();
    ServiceId db = cluster.running(network(volume(replicated("db", 1), "data"), network));
    cluster.makeDockerEngineNode(cluster.node("n2"));
    cluster.run();
    Task task = cluster.only(cluster.liveTasks(db));
    List<Attachment> addresses = cluster.node(node).networks();
    assertFalse(addresses.isEmpty());

    returnAfterAMinuteWith(Node.RUNTIME_PLUGIN, Node.ENGINE_AWAY);
    assertEquals(addresses, cluster.node(node).networks());

    returnAfterAMinuteWith(Node.NETWORK_PLUGIN, Node.OVERLAY_AS_TOLD, Node.GOSSIP);
    assertFalse(cluster.snapshot().gossipOnly().contains(node));
    assertEquals(addresses, cluster.node(node).networks());

    returnAfterAMinuteWith(Node.NETWORK_PLUGIN, Node.OVERLAY);
    assertTrue(cluster.snapshot().gossipOnly().contains(node));
    assertEquals(addresses, cluster.node(node).networks());
    assertEquals(List.of(task), cluster.tasks(db));
  }
}
