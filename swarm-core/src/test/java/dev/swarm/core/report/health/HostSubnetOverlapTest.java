package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NetworkSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostSubnetOverlapTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private void node(String name, String... hostNetworks) {
    Node node = clusterFixture.node(clusterFixture.node(name));
    clusterFixture.apply(
        new Change.PutNode(
            node.withDescription(
                node.description().toBuilder().addAllHostNetworks(List.of(hostNetworks)).build())));
  }

  private String create(NetworkSpec spec) {
    return clusterFixture.network(spec).orElseThrow().object().getIpam().getConfigs(0).getSubnet();
  }

  private static NetworkSpec named(String name) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    return spec.build();
  }

  private List<String> problems() {
    return Diagnoses.of(clusterFixture).report().problems();
  }

  @Test
  void automaticSubnetsAvoidTheNetworksOfEveryNode() {
    node("a", "10.0.0.7/24", "not a network");
    node("b", "10.0.2.9/23");

    assertEquals("10.0.1.0/24", create(NetworkPlan.ingress()));
    assertEquals("10.0.4.0/24", create(named("back")));
    assertEquals(List.of(), problems());
  }

  @Test
  void automaticSubnetsAvoidTheAddressOfADockerEngineNode() {
    Node node = clusterFixture.node(clusterFixture.makeDockerEngineNode(clusterFixture.node("b")));
    clusterFixture.apply(
        new Change.PutNode(
            node.withStatus(
                new Node.Status(Node.State.READY, "", "10.0.0.9", clusterFixture.now()))));

    assertEquals("10.0.1.0/24", create(NetworkPlan.ingress()));
  }

  @Test
  void ifAHostNetworkCoversThePoolTheSubnetAvoidsTheNodeAddresses() {
    node("a", "10.0.0.7/8");

    assertEquals("10.0.1.0/24", create(named("back")));
    assertEquals(1, problems().size());
  }

  @Test
  void ingressSubnetAvoidsHostNetworksBeforeAnyNodeHasRegistered() {
    NetworkPlan plan =
        NetworkPlan.of(NetworkPlan.ingress(), clusterFixture.snapshot(), List.of("10.0.3.4/16"));

    assertEquals("10.1.0.0/24", plan.object().getIpam().getConfigs(0).getSubnet());
  }

  @Test
  void aNodeThatJoinsWithAnOverlappingNetworkIsReportedWithARemedy() {
    assertEquals("10.0.0.0/24", create(NetworkPlan.ingress()));
    assertEquals("10.0.1.0/24", create(named("back")));
    node("late", "10.0.0.7/16");

    List<String> problems = problems();

    assertEquals(2, problems.size());
    assertTrue(
        problems
            .get(0)
            .startsWith(
                "subnet 10.0.1.0/24 of network back overlaps 10.0.0.0/16, which node late uses"),
        problems::toString);
    assertTrue(problems.get(0).contains("--network-rm back"), problems::toString);
    assertTrue(problems.get(1).contains("swarm network create --ingress"), problems::toString);
  }
}
