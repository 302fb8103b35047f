package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.HeartbeatRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a mass join shares network updates, and that other changes are not delayed. */
class NewNodeAnnouncementTest {
  private static final int LARGE = 2 * NewNodeAnnouncer.PACED_NODES_MIN;

  /** Longer than any pause at the sizes in these tests. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final DispatcherFixture cluster = new DispatcherFixture();
  private final List<FakeNodeUpdateReceiver> nodes = new ArrayList<>();

  private void sendHeartbeats() {
    for (FakeNodeUpdateReceiver node : nodes) {
      cluster.dispatcher.heartbeat(
          node.node, HeartbeatRequest.newBuilder().setSessionId(node.session).build());
    }
    cluster.time.schedule(Duration.ofMillis(500), this::sendHeartbeats);
  }

  private void join(int count) {
    for (int i = 0; i < count; i++) {
      nodes.add(FakeNodeUpdateReceiver.oneOfMany(cluster, nodes.size() + 1));
    }
  }

  @Test
  void smallClusterLearnsOfEachJoinImmediately() {
    sendHeartbeats();
    for (int i = 0; i < 10; i++) {
      join(1);
      nodes.forEach(FakeNodeUpdateReceiver::assertUpToDate);
    }
  }

  @Test
  void largeClusterLearnsOfAllNewNodesInBatchedUpdates() {
    sendHeartbeats();
    join(LARGE);
    cluster.time.pass(QUIET);
    FakeNodeUpdateReceiver observer = nodes.getFirst();
    observer.messages.clear();

    join(30);
    cluster.time.pass(QUIET);

    nodes.forEach(FakeNodeUpdateReceiver::assertUpToDate);
    assertTrue(observer.messages.size() <= 15, "updates for 30 joins: " + observer.messages.size());
  }

  @Test
  void newServiceIsSentPromptlyEvenRightAfterANodeJoinsALargeCluster() {
    sendHeartbeats();
    join(LARGE);
    cluster.time.pass(QUIET);
    join(1);

    cluster.service("web", 1, 8080);
    cluster.time.pass(Duration.ofMillis(180));

    nodes.forEach(FakeNodeUpdateReceiver::assertUpToDate);
  }
}
