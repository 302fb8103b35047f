package dev.swarm.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.allocator.NetworkPlan;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import org.junit.jupiter.api.Test;

class OverlayFailureFilterTest {
  private final Stage stage = new Stage();

  private void describe(NodeId node, NodeDescription description) {
    stage.apply(new Change.PutNode(stage.node(node).withDescription(description)));
  }

  private Task task(ServiceId service) {
    return stage.wanted(service).getFirst();
  }

  @Test
  void failedNodeKeepsItsTasksAndGetsOnlyTasksWithoutOverlaysUntilItRecovers() {
    NodeId node = stage.ours(stage.node("a"));
    var _ = stage.network(NetworkPlan.ingress()).orElseThrow();
    ServiceId running = stage.service(Specs.meshPort(Specs.replicated("running", 1), 81));
    stage.run();
    Task before = task(running);
    NodeDescription healthy = stage.node(node).description();
    NodeDescription.Builder failed = healthy.toBuilder();
    failed
        .getEngineBuilder()
        .addPlugins(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, "no nft").toPlugin());
    describe(node, failed.build());

    ServiceId web = stage.service(Specs.meshPort(Specs.replicated("web", 1), 80));
    ServiceId plain = stage.service(Specs.replicated("plain", 1));
    stage.settle();

    assertEquals(before, task(running));
    assertEquals(node, task(plain).node());
    assertEquals(
        "no suitable node (overlay networking is not working on 1 node, see 'swarm health')",
        task(web).status().err());

    describe(node, healthy);
    stage.settle();
    assertEquals(node, task(web).node());
  }
}
