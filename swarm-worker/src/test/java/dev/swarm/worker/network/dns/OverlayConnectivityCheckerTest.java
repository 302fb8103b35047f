package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.report.health.OverlayPaths;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.v1.FailedPath;
import dev.swarm.v1.PathReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Rcode;

class OverlayConnectivityCheckerTest {
  private static final NodeId SELF = new NodeId("self");
  private static final int MTU = 1500;
  private static final int LONGEST = MTU - 50 - 28;

  private final VirtualTime time = new VirtualTime();

  /** The first {@code dead} peers have no resolver. The others' resolver is on loopback. */
  private static NetworkState network(boolean ingress, boolean encrypted, int peers, int dead) {
    NetworkShape shape =
        new NetworkShape(
            "ingress1",
            "ingress",
            List.of(Ipv4Prefix.of("127.0.0.0/8")),
            4096,
            OptionalInt.empty(),
            ingress,
            false,
            encrypted);
    SortedMap<NodeId, Optional<NetworkNode>> nodes = new TreeMap<>();
    nodes.put(SELF, Optional.of(node(SELF, "192.0.2.1", "127.0.0.9")));
    for (int i = 0; i < peers; i++) {
      NodeId peer = new NodeId("peer" + i);
      nodes.put(
          peer,
          Optional.of(node(peer, "192.0.2." + (i + 2), i < dead ? "127.0.0.8" : "127.0.0.1")));
    }
    return NetworkState.of(shape)
        .apply(new NetworkChange(Optional.empty(), new TreeMap<>(), new TreeMap<>(), nodes));
  }

  private static NetworkNode node(NodeId id, String dataPath, String own) {
    return new NetworkNode(id, Ipv4.of(dataPath), Optional.of(Ipv4.of(own)));
  }

  private static Optional<byte[]> refusal(byte[] question) {
    DnsQuery dnsQuery = DnsMessages.read(question);
    return Optional.of(DnsResponseEncoder.failure(dnsQuery, Rcode.REFUSED));
  }

  private OverlayPathMonitor monitor(FakeDnsServer resolver, NetworkState network) {
    OverlayPathMonitor monitor =
        new OverlayPathMonitor(
            new DnsForwarder(DnsForwarderTest.SOCKET_OPENER, new Random(3), Duration.ofMillis(200)),
            resolver.address().getPort(),
            time);
    monitor.update(
        new NetworkView(1, new TreeMap<>(Map.of(network.shape().id(), network))),
        new NodeFacts(SELF, Ipv4.of("192.0.2.1"), 4789, MTU, Set.of(), new TreeMap<>()));
    return monitor;
  }

  private OverlayPathMonitor monitor(FakeDnsServer resolver) {
    return monitor(resolver, network(true, false, 1, 0));
  }

  private void probe(OverlayPathMonitor monitor, int rounds, int secondsApart) {
    for (int round = 0; round < rounds; round++) {
      time.pass(Duration.ofSeconds(secondsApart));
      monitor.probe();
    }
  }

  /** Probes until the first failure is due, and returns its warning. */
  private String awaitWarning(OverlayPathMonitor monitor, FailedPath.Cause cause) {
    probe(monitor, OverlayConnectivityChecker.MISSES - 1, 15);
    assertEquals(List.of(), monitor.warnings());
    probe(monitor, 1, 15);
    assertEquals(
        List.of(
            FailedPath.newBuilder()
                .setNodeId("peer0")
                .setCause(cause)
                .setFirstAgoSeconds(30)
                .build()),
        monitor.report().getFailedList());
    assertEquals(1, monitor.warnings().size());
    return monitor.warnings().getFirst();
  }

  @Test
  void workingPathYieldsNoWarningAndIsProbedEvery15Seconds() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(OverlayConnectivityCheckerTest::refusal)) {
      OverlayPathMonitor monitor = monitor(resolver);
      probe(monitor, 5, 3);
      assertEquals(List.of(), monitor.warnings());
      assertEquals(PathReport.newBuilder().setWorking(1).build(), monitor.report());

      assertEquals(2, resolver.received().size());
      resolver.received().remove();
      assertEquals(LONGEST, resolver.received().remove().length);
      probe(monitor, 1, 3);
      assertEquals(2, resolver.received().size());
    }
  }

  @Test
  void repeatedLossOfLargePacketsYieldsAnMtuWarning() throws Exception {
    try (FakeDnsServer resolver =
        new FakeDnsServer(
            question -> question.length < 600 ? refusal(question) : Optional.empty())) {
      String output = awaitWarning(monitor(resolver), FailedPath.Cause.MTU);
      assertTrue(output.startsWith("overlay network packets of 1450 bytes"), output);
      assertTrue(output.contains("from 192.0.2.1 to 192.0.2.2, but small ones do"), output);
    }
  }

  @Test
  void warningForABlockedEncryptedNetworkMentionsIpsecEsp() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(bytes -> Optional.empty())) {
      String warning =
          awaitWarning(monitor(resolver, network(true, true, 1, 0)), FailedPath.Cause.ENCRYPTED);
      assertTrue(warning.contains("allow IP protocol 50 (ESP)"), warning);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void blockedPathIsReportedUntilItRecovers(boolean ingress) throws Exception {
    AtomicBoolean open = new AtomicBoolean();
    try (FakeDnsServer resolver =
        new FakeDnsServer(question -> open.get() ? refusal(question) : Optional.empty())) {
      OverlayPathMonitor monitor = monitor(resolver, network(ingress, false, 1, 0));
      assertEquals(
          "overlay network traffic does not get from 192.0.2.1 to 192.0.2.2: if both hosts are up,"
              + " open UDP port 4789 between them",
          awaitWarning(monitor, FailedPath.Cause.BLOCKED));

      open.set(true);
      probe(monitor, 1, 3);
      assertEquals(List.of(), monitor.warnings());
      assertEquals(PathReport.newBuilder().setWorking(1).build(), monitor.report());
    }
  }

  @Test
  void lossesForUnder30SecondsAreNotReported() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(bytes -> Optional.empty())) {
      OverlayPathMonitor monitor = monitor(resolver);
      probe(monitor, 4, 9);
      assertEquals(PathReport.getDefaultInstance(), monitor.report());
    }
  }

  @Test
  void roundsAndReportsAreLimitedAndDeadNodesDoNotHideTheOthers() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(OverlayConnectivityCheckerTest::refusal)) {
      OverlayPathMonitor monitor = monitor(resolver, network(true, false, 60, 20));
      for (int round = 0; round < 30; round++) {
        resolver.received().clear();
        probe(monitor, 1, 3);
        assertTrue(resolver.received().size() <= 2 * OverlayConnectivityChecker.NODES_PER_ROUND);
      }
      assertEquals(40, monitor.report().getWorking());
      assertEquals(OverlayPaths.REPORTED_MAX, monitor.report().getFailedCount());
    }
  }
}
