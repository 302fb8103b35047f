package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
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

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId a = clusterFixture.node("a");
  private final NodeId b = clusterFixture.node("b");
  private final NodeId c = clusterFixture.node("c");
  private final ServiceId web = clusterFixture.running(ServiceSpecFixtures.replicated("web", 3));
  private final List<Task> before = clusterFixture.tasks();

  private void down(NodeId node, Map<NodeId, Duration> suspects) {
    clusterFixture.accept(NodeDecisions.down(List.of(node), "heartbeat failure", suspects));
    clusterFixture.settle();
  }

  private void bothFail() {
    down(a, Map.of(b, APART));
    clusterFixture.advanceTime(APART);
    assertEquals(
        before, clusterFixture.tasks(), "the first node's tasks wait for the second verdict");
    down(b, Map.of());
  }

  private Set<NodeId> nodesInUse() {
    clusterFixture.runStandIns();
    return clusterFixture.liveTasks(web).stream().map(Task::node).collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a"})
  void noTaskMovesWhenTheNodesReturnOneAfterTheOther(String first, String second) {
    bothFail();
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    clusterFixture.state(new NodeId(first), Node.State.READY);
    clusterFixture.advanceTime(Duration.ofSeconds(2));
    clusterFixture.state(new NodeId(second), Node.State.READY);
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    assertEquals(before, clusterFixture.tasks());
  }

  @Test
  void massFailureDelaysReschedulingThirtySecondsAcrossLeaderChange() {
    bothFail();
    Instant until = clusterFixture.now().plus(MassFailure.GRACE);
    clusterFixture.state(b, Node.State.READY);
    clusterFixture.failOver();
    clusterFixture.advanceTime(MassFailure.GRACE.minusMillis(1));
    assertEquals(before, clusterFixture.tasks());
    assertEquals(until, MassFailure.heldUntil(clusterFixture.snapshot()));
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(Set.of(b, c), nodesInUse());
    assertTrue(clusterFixture.tasks().getLast().attempt().cause() instanceof Cause.MassFailure);
  }

  @Test
  void globalUpdateKeepsTasksOnDownNodesDuringMassFailureGracePeriod() {
    ServiceSpec spec =
        ServiceSpecFixtures.constraint(ServiceSpecFixtures.global("agent"), "node.hostname!=c");
    ServiceId agent = clusterFixture.running(spec);
    List<Task> running = clusterFixture.tasks(agent);
    clusterFixture.accept(NodeDecisions.down(List.of(a, b), "heartbeat failure"));
    clusterFixture.update(agent, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.advanceTime(MassFailure.GRACE.minusMillis(1));
    assertEquals(running, clusterFixture.tasks(agent));
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(List.of(), clusterFixture.liveTasks(agent));
    assertFalse(clusterFixture.service(agent).isUpdating());
  }

  @Test
  void updateOfAGlobalServiceCompletesWhenTheNodesOfItsPendingTasksFail() {
    ServiceSpec spec =
        ServiceSpecFixtures.update(
            ServiceSpecFixtures.constraint(ServiceSpecFixtures.global("agent"), "node.hostname!=c"),
            update -> update.setParallelism(0));
    ServiceId agent = clusterFixture.running(spec);
    clusterFixture.update(agent, ServiceSpecFixtures.cpus(spec, 100));
    clusterFixture.run();
    assertTrue(clusterFixture.service(agent).isUpdating());
    clusterFixture.accept(NodeDecisions.down(List.of(a, b), "heartbeat failure"));
    clusterFixture.settle();
    assertFalse(clusterFixture.service(agent).isUpdating());
  }

  @Test
  void tasksOfDownNodeAreRescheduledIfSecondUnresponsiveNodeStaysUp() {
    down(a, Map.of(b, APART));
    clusterFixture.advanceTime(APART.plusSeconds(1));
    assertEquals(Set.of(b, c), nodesInUse());
    assertEquals(Instant.MIN, MassFailure.heldUntil(clusterFixture.snapshot()));
  }

  @Test
  void tooFewUnresponsiveNodesDoNotDelayRescheduling() {
    Stream.of("d", "e", "f").forEach(clusterFixture::node);
    down(a, Map.of(b, APART));
    assertFalse(nodesInUse().contains(a));
  }
}
