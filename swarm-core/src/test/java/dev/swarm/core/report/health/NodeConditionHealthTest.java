package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeCondition.Kind;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.ObjectState.State;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.PluginDescription;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConditionHealthTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId node = clusterFixture.node("w1");

  private void report(PluginDescription plugin) {
    NodeDescription.Builder description = clusterFixture.node(node).description().toBuilder();
    description.getEngineBuilder().addPlugins(plugin);
    clusterFixture.apply(
        new Change.PutNode(clusterFixture.node(node).withDescription(description.build())));
  }

  private NodeHealth health() {
    return NodeHealth.of(clusterFixture.snapshot(), Map.of()).getFirst();
  }

  @ParameterizedTest
  @CsvSource({
    "LEGACY_NETWORK, blue, in place of overlay network blue, --wait w1",
    "NETWORK_FAILED, nft not found, cannot apply its overlay network configuration (nft not found),"
        + " daemon log",
    "ADDRESS_GONE, 192.0.2.7, uses the address 192.0.2.7, swarm update --advertise-addr",
    "LOW_DISK, /var/lib/docker, low on disk space in /var/lib/docker, swarm image prune"
  })
  void conditionIsReportedWithARemedy(Kind kind, String detail, String problem, String remedy) {
    report(new NodeCondition(kind, detail).toPlugin());
    List<String> problems = Diagnoses.of(clusterFixture).report().problems();
    assertEquals(
        1, problems.stream().filter(text -> text.contains("w1")).count(), problems::toString);
    assertTrue(problems.getFirst().contains(problem), problems::toString);
    assertTrue(problems.getFirst().contains(remedy), problems::toString);
  }

  private State stateOfTheService() {
    return ObjectStates.of(clusterFixture.snapshot(), clusterFixture.now())
        .getServices(0)
        .getState();
  }

  @Test
  void pausedContainerDegradesItsService() {
    var _ = clusterFixture.running(ServiceSpecFixtures.replicated("db", 1));
    assertEquals(State.RUNNING, stateOfTheService());

    report(new NodeCondition(Kind.TASK_PAUSED, "db").toPlugin());

    assertEquals(State.DEGRADED, stateOfTheService());
    String problems = Diagnoses.of(clusterFixture).report().problems().toString();
    assertTrue(problems.contains("service db has a paused container on node w1"), problems);
    assertTrue(problems.contains("docker unpause"), problems);
  }

  @Test
  void pausedContainerOfAServiceWithoutATaskOnTheNodeIsIgnored() {
    var _ = clusterFixture.running(ServiceSpecFixtures.replicated("db", 0));
    List<String> before = Diagnoses.of(clusterFixture).report().problems();

    report(new NodeCondition(Kind.TASK_PAUSED, "db").toPlugin());

    assertEquals(before, Diagnoses.of(clusterFixture).report().problems());
  }

  @Test
  void conditionsOfADownNodeAreIgnored() {
    report(new NodeCondition(Kind.LOW_DISK, "/data").toPlugin());
    clusterFixture.state(node, Node.State.DOWN);
    assertEquals(List.of(), health().conditions());
  }

  @Test
  void nodeConditionOfAnUnknownKindIsIgnored() {
    report(PluginDescription.newBuilder().setType("Condition/future").setName("x").build());
    assertEquals(List.of(), health().conditions());
  }

  @Test
  void conditionDetailIsTruncatedToOneLineOf300Characters() {
    report(
        PluginDescription.newBuilder()
            .setType("Condition/network-failed")
            .setName("a\nb\033" + "c".repeat(4000))
            .build());
    assertEquals("a b " + "c".repeat(296), health().conditions().getFirst().detail());
  }
}
