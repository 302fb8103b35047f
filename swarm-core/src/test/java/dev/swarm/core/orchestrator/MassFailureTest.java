package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rescheduling hold when two nodes of a three-node cluster are partitioned together. */
class MassFailureTest {
  private static final Duration APART = Duration.ofMillis(1400);

  private final Stage stage = new Stage();
  private final NodeId a = stage.node("a");
  private final NodeId b = stage.node("b");
  private final NodeId c = stage.node("c");
  private final ServiceId web = stage.running(Specs.replicated("web", 3));
  private final List<Task> before = stage.tasks();

  private void down(NodeId node, Map<NodeId, Duration> suspects) {
    stage.accept(NodeDecisions.down(List.of(node), "heartbeat failure", suspects));
    stage.settle();
  }

  private void bothFail() {
    down(a, Map.of(b, APART));
    stage.pass(APART);
    assertEquals(before, stage.tasks(), "the first node's tasks wait for the second verdict");
    down(b, Map.of());
  }

  private Set<NodeId> nodesInUse() {
    return stage.wanted(web).stream().map(Task::node).collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a"})
  void noTaskMovesWhenTheNodesReturnOneAfterTheOther(String first, String second) {
    bothFail();
    stage.pass(Duration.ofSeconds(5));
    stage.state(new NodeId(first), Node.State.READY);
    stage.pass(Duration.ofSeconds(2));
    stage.state(new NodeId(second), Node.State.READY);
    stage.pass(Duration.ofMinutes(1));
    assertEquals(before, stage.tasks());
  }

  @Test
  void nodeThatStaysDownIsHeldForThirtySecondsDespiteALeaderChange() {
    bothFail();
    Instant until = stage.now().plus(MassFailure.GRACE);
    stage.state(b, Node.State.READY);
    stage.failOver();
    stage.pass(MassFailure.GRACE.minusMillis(1));
    assertEquals(before, stage.tasks());
    assertEquals(until, MassFailure.heldUntil(stage.snapshot()));
    stage.pass(Duration.ofMillis(1));
    assertEquals(Set.of(b, c), nodesInUse());
    assertTrue(stage.tasks().getLast().attempt().cause() instanceof Cause.MassFailure);
  }

  @Test
  void updateOfAGlobalServiceLeavesHeldTasksAlone() {
    ServiceSpec spec = Specs.constraint(Specs.global("agent"), "node.hostname!=c");
    ServiceId agent = stage.running(spec);
    List<Task> running = stage.tasks(agent);
    stage.accept(NodeDecisions.down(List.of(a, b), "heartbeat failure"));
    stage.update(agent, Specs.image(spec, "two"));
    stage.pass(MassFailure.GRACE.minusMillis(1));
    assertEquals(running, stage.tasks(agent));
    stage.pass(Duration.ofMillis(1));
    assertEquals(List.of(), stage.wanted(agent));
    assertFalse(stage.service(agent).isUpdating());
  }

  @Test
  void updateOfAGlobalServiceCompletesWhenTheNodesOfItsPendingTasksFail() {
    ServiceSpec spec =
        Specs.update(
            Specs.constraint(Specs.global("agent"), "node.hostname!=c"),
            update -> update.setParallelism(0));
    ServiceId agent = stage.running(spec);
    stage.update(agent, Specs.cpus(spec, 100));
    stage.run();
    assertTrue(stage.service(agent).isUpdating());
    stage.accept(NodeDecisions.down(List.of(a, b), "heartbeat failure"));
    stage.settle();
    assertFalse(stage.service(agent).isUpdating());
  }

  @Test
  void tasksMoveSoonIfSecondUnresponsiveNodeRecovers() {
    down(a, Map.of(b, APART));
    stage.pass(APART.plusSeconds(1));
    assertEquals(Set.of(b, c), nodesInUse());
    assertEquals(Instant.MIN, MassFailure.heldUntil(stage.snapshot()));
  }

  @Test
  void tooFewUnresponsiveNodesDoNotDelayRescheduling() {
    Stream.of("d", "e", "f").forEach(stage::node);
    down(a, Map.of(b, APART));
    assertFalse(nodesInUse().contains(a));
  }

  @Test
  void massFailureHoldIsNotStoredAtOlderFeatureLevel() {
    stage.cluster(FeatureLevel.INVITATIONS, 5);
    stage.accept(NodeDecisions.down(List.of(a), "heartbeat failure", Map.of(b, APART)));
    down(b, Map.of());
    assertEquals(before, stage.tasks());
    assertEquals(Instant.EPOCH, stage.node(a).status().holdUntil());
    assertEquals(Instant.EPOCH, stage.node(b).status().holdUntil());
  }
}
