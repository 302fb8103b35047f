package dev.swarm.core.network;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import org.junit.jupiter.api.Test;

class ConvertedTaskEndpointTest {
  private final ClusterFixture cluster = new ClusterFixture();

  @Test
  void taskGetsNoTrafficUntilTheConvertedNodeReportsItRunning() {
    NodeId node = cluster.makeDockerEngineNode(cluster.node("n1"));
    NetworkSpec.Builder overlay = NetworkSpec.newBuilder();
    overlay.getAnnotationsBuilder().setName("back");
    String network = cluster.network(overlay.build()).orElseThrow().id();
    cluster.running(ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("web", 1), network));
    Task task = cluster.only(cluster.tasks());
    NodeDescription docker = cluster.node(node).description();
    cluster.accept(NodeDecisions.register(node, docker, "192.0.2.1"));
    assertTrue(serves(network, task));

    cluster.accept(
        NodeDecisions.register(
            node, docker.toBuilder().clearEngine().setFeatureLevel(7).build(), "192.0.2.1"));
    cluster.report(task.id(), TaskState.STARTING);
    assertFalse(serves(network, task));
    assertFalse(NetworkStateExtractor.isAlike(task, cluster.task(task.id())));

    cluster.report(task.id(), TaskState.RUNNING);
    assertTrue(serves(network, task));
  }

  private boolean serves(String network, Task task) {
    return NetworkStateExtractor.endpoint(cluster.snapshot(), network, task.id())
        .orElseThrow()
        .serves();
  }
}
