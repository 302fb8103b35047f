package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ProxyPlacementTest {
  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final ClusterFixture cluster = shop.cluster;
  private final NodeId daemon = new NodeId("a");
  private final NodeId engine = cluster.makeDockerEngineNode(cluster.node("engine"));

  ProxyPlacementTest() {
    describe(cluster.withNetworkPlugin(daemon, Node.GOSSIP), FeatureLevel.known());
    describe(engine, 0);
  }

  private void describe(NodeId id, int featureLevel) {
    Node node = cluster.node(id);
    var description = node.description().toBuilder().setFeatureLevel(featureLevel);
    description.getEngineBuilder().addPluginsBuilder().setType("Log").setName("json-file");
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
  }

  private Set<NodeId> nodesWithTheProxy() {
    shop.settle();
    assertFalse(new ProxyDeployment(cluster.snapshot(), cluster.now()).isUpdating(cluster.now()));
    return ProxyCatalog.tasks(cluster.snapshot())
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .map(Task::node)
        .collect(Collectors.toSet());
  }

  private void updateProxy(Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec =
        ProxyCatalog.service(cluster.snapshot()).orElseThrow().spec().toBuilder();
    change.accept(spec);
    cluster.submit(spec.build());
  }

  @Test
  void proxyLeavesADockerEngineNodeWhileARouteIsSticky() {
    shop.serve("web", "a.test");
    assertEquals(Set.of(daemon, engine), nodesWithTheProxy());

    shop.serve("web", "a.test", "sticky=true");
    assertEquals(Set.of(daemon), nodesWithTheProxy());

    shop.serve("web", "a.test");
    assertEquals(Set.of(daemon, engine), nodesWithTheProxy());
  }

  @Test
  void proxyLeavesADockerEngineNodeWhileVersionsHaveDifferentPorts() {
    shop.serve(shop.version(1, false, "a.test:8000"));
    shop.serve(shop.version(2, true, "a.test:9000"));

    assertEquals(Set.of(daemon), nodesWithTheProxy());
  }

  @Test
  void proxyReturnsIfNoOtherNodeCanServe() {
    shop.serve("web", "a.test", "sticky=true");
    cluster.availability(daemon, NodeSpec.Availability.DRAIN);
    assertEquals(Set.of(engine), nodesWithTheProxy());

    cluster.availability(daemon, NodeSpec.Availability.ACTIVE);
    assertEquals(Set.of(daemon), nodesWithTheProxy());
  }

  @Test
  void upgradedNodeGetsTheProxyAndTheOthersKeepTheirTasks() {
    shop.serve("web", "a.test", "sticky=true");
    shop.settle();
    List<Task> before = ProxyCatalog.tasks(cluster.snapshot()).filter(Task::isRunnable).toList();
    describe(engine, FeatureLevel.known());

    assertEquals(Set.of(daemon, engine), nodesWithTheProxy());
    assertTrue(cluster.task(cluster.only(before).id()).isRunnable());
  }

  @Test
  void operatorsConstraintStays() {
    shop.serve("web", "a.test");
    updateProxy(
        spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id!=engine"));
    shop.serve("web", "a.test", "sticky=true");
    shop.serve("web", "a.test");

    assertEquals(List.of("node.id!=engine"), shop.proxy().getPlacement().getConstraintsList());
  }

  @Test
  void proxyWithHostModePortsStaysOnEveryNode() {
    shop.serve("web", "a.test");
    updateProxy(spec -> {
      spec.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.STOP_FIRST);
      spec.getEndpointBuilder()
          .getPortsBuilderList()
          .forEach(port -> port.setPublishMode(PortConfig.PublishMode.HOST));
    });
    shop.settle();
    shop.serve("web", "a.test", "sticky=true");

    assertEquals(Set.of(daemon, engine), nodesWithTheProxy());
  }
}
