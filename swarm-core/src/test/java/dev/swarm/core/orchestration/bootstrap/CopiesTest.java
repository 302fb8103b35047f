package dev.swarm.core.orchestration.bootstrap;

import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CopiesTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private NodeId copy(String id) {
    NodeId node = cluster.node(id);
    cluster.runtimes(node, "shard");
    describe(node, description -> description.getEngineBuilder().addPlugins(Copies.PLUGIN));
    return node;
  }

  private void describe(NodeId node, Consumer<NodeDescription.Builder> edit) {
    NodeDescription.Builder description = cluster.node(node).description().toBuilder();
    edit.accept(description);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
  }

  private NodeId manager(String id) {
    Node node = cluster.node(cluster.node(id));
    cluster.apply(
        new Change.PutNode(
            node.withRole(NodeRole.MANAGER)
                .withSpec(NodeSpec.newBuilder().setDesiredRole(NodeRole.MANAGER).build())));
    return node.id();
  }

  private static ServiceSpec shards(String name) {
    return ServiceSpecFixtures.with(
        ServiceSpecFixtures.replicated(name, 6),
        spec -> spec.getTaskBuilder().getGenericBuilder().setKind("shard"));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      cluster.advanceTime(Duration.ofSeconds(1));
      cluster.run();
    }
  }

  private List<Long> layout(ServiceId service) {
    return cluster.liveTasks(service).stream()
        .collect(Collectors.groupingBy(Task::node, Collectors.counting()))
        .values()
        .stream()
        .sorted()
        .toList();
  }

  @Test
  void tasksSpreadOnceNoCopyRestartsUnlessTheServiceOptsOut() {
    copy("a");
    ServiceId spread = cluster.running(shards("spread"));
    ServiceId kept = cluster.running(label(shards("kept"), AutoRebalance.LABEL, "never"));
    copy("b");
    NodeId c = copy("c");
    for (int restarts = 0; restarts < 3; restarts++) {
      pass(20);
      cluster.state(c, Node.State.DISCONNECTED);
      pass(50);
      cluster.state(c, Node.State.READY);
    }
    assertEquals(List.of(6L), layout(spread));

    pass(90);
    assertEquals(List.of(2L, 2L, 2L), layout(spread));
    assertEquals(List.of(6L), layout(kept));
  }

  @Test
  void tasksStayInASwarmThatNoCopyBootstrapped() {
    cluster.runtimes(cluster.node("a"), "shard");
    ServiceId service = cluster.running(shards("shards"));
    cluster.runtimes(cluster.node("b"), "shard");
    pass(120);
    assertEquals(List.of(6L), layout(service));
  }

  @Test
  void onlyAWorkerThatRejoinsByItselfAndHasNoSettingsIsForgotten() {
    NodeId gone = copy("gone");
    NodeId labelled = copy("labelled");
    cluster.label(labelled, "zone", "a");
    NodeId manager = manager("manager");
    describe(manager, description -> description.getEngineBuilder().addPlugins(Copies.PLUGIN));
    List<NodeId> all = List.of(gone, labelled, manager, cluster.node("joined"));
    all.forEach(node -> cluster.state(node, Node.State.DOWN));
    pass(59);
    assertEquals(4, cluster.snapshot().nodes().size());
    pass(2);
    assertEquals(
        List.of(gone),
        all.stream().filter(node -> !cluster.snapshot().nodes().contains(node)).toList());
  }

  private Optional<NodeId> replace(NodeId candidate, NodeId... others) {
    Voters voters =
        new Voters() {
          @Override
          public boolean couldVote(Node node) {
            return true;
          }

          @Override
          public boolean votes(NodeId node) {
            return true;
          }

          @Override
          public boolean canDoWithout(NodeId node) {
            return true;
          }
        };
    Set<NodeId> answering = new HashSet<>(List.of(others));
    answering.add(candidate);
    return cluster
        .accept(
            new PeerReplacement(3, answering, Set.of(candidate))
                .decide(voters, node -> cluster.node(node).isReady()))
        .map(Node::id);
  }

  @Test
  void peerReplacesAManagerThatNoListedNameLeadsToOnceThatStaysDown() {
    NodeId a = manager("a");
    NodeId b = manager("b");
    NodeId former = manager("former");
    cluster.label(former, "zone", "c");
    NodeId peer = cluster.node("peer");
    pass(60);
    assertEquals(Optional.empty(), replace(peer, a, b), "both copies are alive");

    cluster.state(former, Node.State.DOWN);
    pass(29);
    assertEquals(Optional.empty(), replace(peer, a, b));
    pass(1);
    assertEquals(Optional.empty(), replace(peer, a), "it may be the third peer");
    assertEquals(Optional.empty(), replace(peer, a, former), "it still answers");
    assertEquals(Optional.of(former), replace(peer, a, b));
    assertEquals("c", cluster.node(peer).spec().getAnnotations().getLabelsOrThrow("zone"));

    cluster.accept(RoleDecisions.record(former, NodeRole.WORKER));
    cluster.run();
    assertFalse(cluster.snapshot().nodes().contains(former));
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "DISCONNECTED"})
  void peerWithANewNameReplacesAnAbsentCopyAfterFiveSeconds(Node.State absence) {
    NodeId a = manager("a");
    NodeId b = manager("b");
    NodeId former = manager("former");
    describe(former, description -> description.getEngineBuilder().addPlugins(Copies.PLUGIN));
    NodeId peer = copy("peer");
    pass(60);
    assertEquals(Optional.empty(), replace(peer, a, b), "both copies are alive");

    cluster.state(former, absence);
    pass(4);
    assertEquals(Optional.empty(), replace(peer, a, b));
    pass(1);
    assertEquals(Optional.empty(), replace(peer, a), "it may be the third peer");
    assertEquals(Optional.of(former), replace(peer, a, b));
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "DISCONNECTED"})
  void absentCopyIsAProblemOnlyIfItIsNeededOrWillNotBeRemoved(Node.State absence) {
    NodeId busy = copy("busy");
    cluster.running(shards("shards"));
    NodeId labelled = copy("labelled");
    cluster.label(labelled, "zone", "a");
    NodeId manager = manager("manager");
    describe(manager, description -> description.getEngineBuilder().addPlugins(Copies.PLUGIN));
    List.of(busy, labelled, manager, copy("idle"), cluster.node("joined"))
        .forEach(node -> cluster.state(node, absence));

    assertEquals(
        Stream.of("busy", "joined", "labelled", "manager")
            .map(ProblemKind.NODE_DOWN::object)
            .toList(),
        Diagnoses.of(cluster).problems().stream()
            .filter(ProblemKind.NODE_DOWN::matches)
            .map(Problem::getObject)
            .sorted()
            .toList());
  }

  @Test
  void peerWithItsFormerNameAndAddressReplacesOnlyThatNodeAndNeedNotWait() {
    NodeId a = manager("a");
    NodeId b = manager("b");
    NodeId former = manager("c");
    NodeId peer = cluster.node("peer");
    describe(peer, description -> description.setHostname("c"));
    cluster.state(b, Node.State.DOWN);
    pass(60);
    assertEquals(Optional.empty(), replace(peer, a, cluster.node("other")));

    cluster.state(former, Node.State.DISCONNECTED);
    assertEquals(Optional.of(former), replace(peer, a));
  }

  @Test
  void workerIsNotForgottenWhileItsTasksWaitForIt() {
    NodeId away = copy("away");
    ServiceId service = cluster.running(label(shards("shards"), RescheduleDelay.LABEL, "never"));
    copy("other");
    cluster.state(away, Node.State.DOWN);
    pass(120);
    assertEquals(2, cluster.snapshot().nodes().size());

    cluster.update(service, label(shards("shards"), RescheduleDelay.LABEL, "3m"));
    pass(59);
    assertEquals(2, cluster.snapshot().nodes().size());
    pass(2);
    assertFalse(cluster.snapshot().nodes().contains(away));
  }
}
