package dev.swarm.core.loop.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterSurveyTest {
  private final Node.Builder first = manager("n1");
  private final Node.Builder second = manager("n2");
  private final Service.Builder proxy = Service.newBuilder().setId("proxy");

  ClusterSurveyTest() {
    proxy.getSpecBuilder().getAnnotationsBuilder().setName("proxy");
    proxy.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    proxy
        .getSpecBuilder()
        .getTaskBuilder()
        .getPlacementBuilder()
        .addConstraints("node.role==manager");
  }

  private static Node.Builder manager(String id) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getDescriptionBuilder().setHostname(id).getEngineBuilder().setEngineVersion("28.5.1");
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getManagerStatusBuilder().setReachability(Reachability.REACHABLE);
    return node;
  }

  private ClusterFacts facts() {
    Task task = Task.newBuilder().setId("t").setServiceId("proxy").setNodeId("n2").build();
    return new ClusterFacts(
        Map.of(),
        List.of(first.build(), second.build()),
        List.of(proxy.build()),
        Map.of("proxy", List.of(task)),
        Set.of());
  }

  private ClusterRecord record() {
    return ClusterSurvey.begin(facts(), "n1", Optional.empty(), false);
  }

  private List<String> blockers() {
    return ClusterSurvey.blockers(record(), facts());
  }

  private List<String> refusal(Machine machine, String nodeId, Engine engine, String version) {
    Host host = new Host(nodeId, engine, version, Phase.NONE, false, false, Set.of(), List.of());
    return ClusterSurvey.refusal(machine, host, false, facts()).stream().toList();
  }

  private static void assertMentions(String text, List<String> lines) {
    assertTrue(lines.stream().anyMatch(line -> line.contains(text)), lines.toString());
  }

  @Test
  void anUnreachableManagerBlocksTheAdoption() {
    assertEquals(List.of(), blockers());
    second.getManagerStatusBuilder().setReachability(Reachability.UNREACHABLE);
    assertMentions("manager n2 is not Ready and Reachable", blockers());
  }

  @Test
  void anUnfinishedUpdateOfAServiceThatNeedsProtectionBlocksTheAdoption() {
    proxy.getUpdateStatusBuilder().setState(UpdateState.PAUSED);
    assertMentions("service proxy needs a temporary constraint", blockers());
  }

  @Test
  void aRunningJobThatNeedsAManagerBlocksTheAdoption() {
    proxy.getSpecBuilder().getReplicatedJobBuilder();
    assertMentions("a demotion would stop job proxy", blockers());
  }

  @Test
  void anAdoptionThatBeganElsewhereMustContinueThere() {
    first.getSpecBuilder().getAnnotationsBuilder().putLabels(ServicePins.MANAGER_LABEL, "n2");
    assertMentions("an adoption has begun on n2", blockers());
  }

  @Test
  void aHostMustBeTheNodeThatItClaimsToBe() {
    Machine machine = record().machine("n2").orElseThrow();
    assertEquals(List.of(), refusal(machine, "n2", Engine.MANAGER, "28.5.1"));
    assertMentions("the host is not node n2", refusal(machine, "other", Engine.MANAGER, "28.5.1"));
  }

  @Test
  void aSpareMachineMustBeFreeAndAsNewAsTheManagers() {
    Machine spare = Machine.spare("ssh://spare");
    assertEquals(List.of(), refusal(spare, "", Engine.INACTIVE, "28.0.0"));
    assertMentions("in no swarm", refusal(spare, "x", Engine.MEMBER, "28.0.0"));
    assertMentions("upgrade it to 28.5.1", refusal(spare, "", Engine.INACTIVE, "20.10.24"));
  }

  @Test
  void thePlanWarnsOfOutagesAndOfAnEvenNumberOfManagers() {
    ClusterForecast plan = ClusterForecast.of(record(), facts());
    assertMentions("Keep proxy in place", plan.steps());
    assertMentions("n2: proxy", plan.restarts());
    assertMentions("service proxy: it runs only on n2", plan.warnings());
    assertMentions("keeps its 2 managers", plan.warnings());
  }
}
