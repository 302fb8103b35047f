package dev.swarm.core.placement.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import org.junit.jupiter.api.Test;

class OverlayFailureFilterTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private void describe(NodeId node, NodeDescription description) {
    clusterFixture.apply(
        new Change.PutNode(clusterFixture.node(node).withDescription(description)));
  }

  private Task task(ServiceId service) {
    return clusterFixture.liveTasks(service).getFirst();
  }

  @Test
  void failedNodeKeepsItsTasksAndGetsOnlyTasksWithoutOverlaysUntilItRecovers() {
    NodeId node = clusterFixture.makeNativeNode(clusterFixture.node("a"));
    var _ = clusterFixture.network(NetworkPlan.ingress()).orElseThrow();
    ServiceId running =
        clusterFixture.service(
            ServiceSpecFixtures.meshPort(ServiceSpecFixtures.replicated("running", 1), 81));
    clusterFixture.run();
    Task before = task(running);
    NodeDescription healthy = clusterFixture.node(node).description();
    NodeDescription.Builder failed = healthy.toBuilder();
    failed
        .getEngineBuilder()
        .addPlugins(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, "no nft").toPlugin());
    describe(node, failed.build());

    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.meshPort(ServiceSpecFixtures.replicated("web", 1), 80));
    ServiceId plain = clusterFixture.service(ServiceSpecFixtures.replicated("plain", 1));
    clusterFixture.settle();

    assertEquals(before, task(running));
    assertEquals(node, task(plain).node());
    assertEquals(
        "no suitable node (overlay networking is not working on 1 node, see 'swarm health')",
        task(web).status().err());

    describe(node, healthy);
    clusterFixture.settle();
    assertEquals(node, task(web).node());
  }
}
