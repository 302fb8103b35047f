package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.HeartbeatRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that changes for many nodes are combined, and that changes for few are not delayed. */
class UpdatePacingTest {
  private final VirtualTime time = new VirtualTime();
  private final List<String> events = new ArrayList<>();

  private UpdatePacer pacer(UpdatePacer.Round round) {
    return new UpdatePacer(
        time,
        () -> {
          events.add("round");
          return round;
        });
  }

  private static void sendHeartbeats(
      DispatcherFixture cluster, List<FakeNodeUpdateReceiver> nodes) {
    for (FakeNodeUpdateReceiver node : nodes) {
      cluster.dispatcher.heartbeat(
          node.node, HeartbeatRequest.newBuilder().setSessionId(node.session).build());
    }
    cluster.time.schedule(Duration.ofMillis(500), () -> sendHeartbeats(cluster, nodes));
  }

  @Test
  void updatesToFewNodesAreNeverDelayed() {
    UpdatePacer pacer = pacer(new UpdatePacer.Round(15, 15));
    pacer.request();
    pacer.request();
    pacer.afterNextRound(() -> events.add("action"));
    assertEquals(List.of("round", "round", "round", "action"), events);
  }

  @Test
  void rapidUpdatesToManyNodesAreBatchedAndSentWithinTheMaximumDelay() {
    UpdatePacer pacer = pacer(new UpdatePacer.Round(100_000, 100_000));
    pacer.request();
    pacer.request();
    pacer.afterNextRound(() -> events.add("action"));
    pacer.request();
    assertEquals(List.of("round"), events);
    time.pass(UpdatePacer.PAUSE_MAX);
    assertEquals(List.of("round", "round", "action"), events);
    time.pass(Duration.ofMinutes(1));
    assertEquals(3, events.size(), "no round without a request");
    pacer.request();
    assertEquals(4, events.size());
  }

  @Test
  void manyNodesShareCombinedNetworkUpdatesThatAreSerializedOnce() {
    DispatcherFixture cluster = new DispatcherFixture();
    List<FakeNodeUpdateReceiver> nodes = new ArrayList<>();
    sendHeartbeats(cluster, nodes);
    for (int i = 1; i <= 250; i++) {
      nodes.add(FakeNodeUpdateReceiver.oneOfMany(cluster, i));
    }
    ServiceId web = cluster.service("web", 20, 8080);
    cluster.time.pass(UpdatePacer.PAUSE_MAX);
    nodes.forEach(node -> node.messages.clear());

    // The commits are 50 ms apart, and the pause for 250 nodes is 100 ms.
    for (Task task : cluster.tasks(web)) {
      cluster.report(task.id(), TaskState.RUNNING);
    }
    cluster.time.pass(UpdatePacer.PAUSE_MAX);

    NodeUpdateEncoder encoder = new NodeUpdateEncoder(false);
    NodeUpdate last = nodes.getFirst().messages.getLast();
    for (FakeNodeUpdateReceiver node : nodes) {
      node.assertUpToDate();
      assertTrue(node.messages.size() <= 12, "messages for 20 commits: " + node.messages.size());
      assertSame(encoder.encode(last), encoder.encode(node.messages.getLast()));
    }
  }
}
