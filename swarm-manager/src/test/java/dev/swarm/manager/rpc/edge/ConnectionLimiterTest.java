package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(
          40, 20, 200, 150, 10, 20, 5, 50, Duration.ofSeconds(2), Duration.ofMinutes(1), 30, 3);

  private long nanos = 1;
  private Snapshot snapshot = Snapshot.EMPTY;
  private final NodeAddresses nodes = new NodeAddresses();
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return Instant.EPOCH;
        }

        @Override
        public long nanoTime() {
          return nanos;
        }
      };
  private final ConnectionLimiter connectionLimiter = new ConnectionLimiter(LIMITS, nodes, clock);

  private static InetAddress address(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private List<ConnectionLimiter.Admission.Admitted> arrive(String address, int connections) {
    List<ConnectionLimiter.Admission.Admitted> admitted = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      if (connectionLimiter.admit(address(address))
          instanceof ConnectionLimiter.Admission.Admitted in) {
        admitted.add(in);
      }
    }
    return admitted;
  }

  private void register(String id, String address) {
    Node node =
        new Node(
            new NodeId(id),
            Meta.NONE,
            NodeSpec.getDefaultInstance(),
            NodeDescription.getDefaultInstance(),
            new Node.Status(Node.State.READY, "", address, Instant.EPOCH),
            Certificate.getDefaultInstance(),
            NodeRole.WORKER);
    Snapshot.Step step =
        snapshot.apply(snapshot.index() + 1, Instant.EPOCH, List.of(new Change.PutNode(node)));
    snapshot = step.snapshot();
    nodes.committed(snapshot, List.of(step.delta()));
  }

  private static long undelayed(List<ConnectionLimiter.Admission.Admitted> admitted) {
    return admitted.stream().filter(in -> in.waitNanos() == 0).count();
  }

  @Test
  void allKnownNodesReconnectTogetherWithoutDelay() {
    int each = 3 * LIMITS.returning();
    for (int i = 0; i < each; i++) {
      register("behind-nat-" + i, "10.0.0.9");
      register("alone-" + i, "10.3." + i / 250 + "." + i % 250);
    }
    assertEquals(each, undelayed(arrive("10.0.0.9", each)));
    assertEquals(0, arrive("10.0.0.9", 1).size(), "the address has no more nodes");
    for (int i = 0; i < each; i++) {
      assertEquals(1, undelayed(arrive("10.3." + i / 250 + "." + i % 250, 1)));
    }
  }

  @Test
  void successfulJoinsDoNotUseUpTheRateOfUnknownSources() {
    for (int node = 0; node < 5 * LIMITS.handshakeBurst(); node++) {
      List<ConnectionLimiter.Admission.Admitted> connections = arrive("10.4.0." + node, 2);
      assertEquals(2, undelayed(connections));
      connectionLimiter.refundJoin();
      connections.forEach(connection -> connection.permit().release());
    }
    long others =
        IntStream.range(0, 2 * LIMITS.handshakeBurst())
            .mapToLong(client -> undelayed(arrive("10.5.0." + client, 1)))
            .sum();
    assertEquals(LIMITS.handshakeBurst(), others);
  }

  @Test
  void nodeCountPerAddressIsUpdatedOnCommitAndOnSnapshotRestore() {
    register("a", "10.0.0.1");
    register("b", "10.0.0.1");
    Snapshot earlier = snapshot;
    register("b", "fd00::1");
    register("c", "");
    assertEquals(1, nodes.nodesAt("10.0.0.1"));
    assertEquals(1, nodes.nodesAt(Source.of(address("fd00::1"))));
    assertEquals(2, nodes.nodes());
    nodes.restored(earlier);
    assertEquals(2, nodes.nodesAt("10.0.0.1"));
    assertEquals(0, nodes.nodesAt(Source.of(address("fd00::1"))));
  }

  @Test
  void authenticatedNodesAtNewAddressesDoNotUseUpTheHandshakeRateLimit() {
    for (int i = 1; i <= 5 * LIMITS.handshakeBurst(); i++) {
      var admitted = arrive("10.1.0." + i, 1).getFirst();
      assertEquals(0, admitted.waitNanos());
      assertTrue(admitted.permit().assignToNode("node-" + i));
      admitted.permit().release();
    }
  }

  private void later(Duration time) {
    nanos += time.toNanos();
  }

  @Test
  void exhaustedSourceQuotaDoesNotAffectOtherSources() {
    assertEquals(20, arrive("10.0.0.1", 1000).size());
    assertEquals(1, arrive("10.0.0.2", 1).size());
  }

  @Test
  void releasingPermitTwiceFreesOnlyOneConnection() {
    var first = arrive("10.0.0.1", 20);
    assertEquals(20, first.size());
    later(Duration.ofMinutes(1));
    assertEquals(0, arrive("10.0.0.1", 1).size());
    first.getFirst().permit().release();
    first.getFirst().permit().release();
    later(Duration.ofMinutes(1));
    assertEquals(1, arrive("10.0.0.1", 5).size());
  }

  @Test
  void handshakesFromUnknownSourcesShareOneRateLimit() {
    List<ConnectionLimiter.Admission.Admitted> all = new ArrayList<>();
    for (int i = 1; i <= 250; i++) {
      all.addAll(arrive("10.1.0." + i, 1));
    }
    long atOnce = all.stream().filter(in -> in.waitNanos() == 0).count();
    assertEquals(LIMITS.handshakeBurst(), atOnce);
    assertTrue(
        all.stream().allMatch(in -> in.waitNanos() <= LIMITS.waitMax().toNanos()), "none for long");
    all.forEach(in -> in.permit().release());
    assertEquals(0, arrive("10.2.0.1", 1).size(), "the next would have to wait for too long");
    later(Duration.ofSeconds(10));
    assertEquals(1, arrive("10.2.0.1", 1).size());
  }

  @Test
  void memberAddressIsNotDelayedByUnknownClients() {
    register("node", "10.0.0.9");
    for (int i = 1; i <= 250; i++) {
      arrive("10.1.0." + i, 1).forEach(in -> in.permit().release());
    }
    List<ConnectionLimiter.Admission.Admitted> members = arrive("10.0.0.9", 10);
    assertEquals(10, members.size());
    assertTrue(members.stream().allMatch(in -> in.waitNanos() == 0));
  }

  @Test
  void memberConnectsWhileUnauthenticatedQuotaIsFull() {
    register("node", "10.0.0.9");
    int held = 0;
    for (int second = 0; second < 60; second++) {
      for (int i = 1; i <= 40; i++) {
        held += arrive("10.1.0." + i, 1).size();
      }
      later(Duration.ofSeconds(1));
    }
    assertEquals(LIMITS.unauthenticated(), held);
    assertEquals(1, arrive("10.0.0.9", 1).size());
  }

  @Test
  void authenticatedConnectionNoLongerCountsTowardsTheLimitOfItsNodeAddress() {
    register("node", "10.0.0.9");
    var all = arrive("10.0.0.9", 1000);
    assertEquals(LIMITS.returningOfSource(), all.size());
    assertTrue(all.getFirst().permit().assignToNode("node"));
    later(Duration.ofSeconds(10));
    assertEquals(1, arrive("10.0.0.9", 10).size(), "its place is free for the next");
  }

  @Test
  void addressThatAuthenticatedBeforeConnectsWithoutDelayDuringAFlood() {
    var first = arrive("10.0.0.7", 1).getFirst();
    assertTrue(first.permit().assignToNode("node"));
    for (int i = 1; i <= 250; i++) {
      arrive("10.1.0." + i, 1).forEach(in -> in.permit().release());
    }
    assertEquals(0, arrive("10.0.0.7", 1).getFirst().waitNanos());
  }

  @Test
  void authenticatedConnectionsAreLimitedPerNodeNotAddress() {
    var connections = arrive("10.0.0.1", 8);
    for (int i = 0; i < 8; i++) {
      assertEquals(
          i < 6, connections.get(i).permit().assignToNode("node-" + i % 2), "connection " + i);
    }
    assertFalse(connections.get(7).permit().assignToNode("node-9"), "what was cut off is over");
    connections.get(0).permit().release();
    assertTrue(arrive("10.0.0.1", 1).getFirst().permit().assignToNode("node-0"));
  }

  @Test
  void ipv6AddressesAreGroupedBySlash64() {
    assertEquals("2001:db8:0:1::/64", Source.of(address("2001:db8:0:1:2::3")));
    assertEquals(Source.of(address("2001:db8:0:1::1")), Source.of(address("2001:db8:0:1:ffff::2")));
    assertEquals("10.0.0.1", Source.of(address("10.0.0.1")));
  }
}
