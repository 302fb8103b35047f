package dev.swarm.worker.network.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.kernel.NodeFacts;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.Ipv4Prefix;
import dev.swarm.core.network.NetworkChange;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkShape;
import dev.swarm.core.network.NetworkState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Rcode;

class OverlayConnectivityCheckerTest {
  private static final NodeId SELF = new NodeId("self");
  private static final int MTU = 1500;
  private static final int LONGEST = MTU - 50 - 28;

  /** The peer's resolver is on loopback. */
  private static OverlayConnectivityChecker.CheckedNetwork around() {
    return around(false);
  }

  private static OverlayConnectivityChecker.CheckedNetwork around(boolean encrypted) {
    NetworkShape shape =
        new NetworkShape(
            "ingress1",
            "ingress",
            List.of(Ipv4Prefix.of("127.0.0.0/8")),
            4096,
            OptionalInt.empty(),
            true,
            false,
            encrypted);
    NodeId other = new NodeId("other");
    NetworkChange nodes =
        new NetworkChange(
            Optional.empty(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(
                Map.of(
                    SELF, Optional.of(node(SELF, "192.0.2.1", "127.0.0.9")),
                    other, Optional.of(node(other, "192.0.2.2", "127.0.0.1")))));
    return new OverlayConnectivityChecker.CheckedNetwork(
        NetworkState.of(shape).apply(nodes),
        new NodeFacts(SELF, Ipv4.of("192.0.2.1"), 4789, MTU, Set.of(), new TreeMap<>()));
  }

  private static NetworkNode node(NodeId id, String dataPath, String own) {
    return new NetworkNode(id, Ipv4.of(dataPath), Optional.of(Ipv4.of(own)));
  }

  private static Optional<byte[]> refusal(byte[] question) {
    DnsQuery dnsQuery = DnsMessages.read(question);
    return Optional.of(DnsResponseEncoder.failure(dnsQuery, Rcode.REFUSED));
  }

  private static OverlayConnectivityChecker check(FakeDnsServer resolver) {
    return new OverlayConnectivityChecker(
        new DnsForwarder(DnsForwarderTest.SOCKET_OPENER, new Random(3), Duration.ofMillis(200)),
        resolver.address().getPort());
  }

  @Test
  void workingPathYieldsNoWarning() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(OverlayConnectivityCheckerTest::refusal)) {
      assertEquals(List.of(), check(resolver).probeRound(around()));

      assertEquals(2, resolver.received().size());
      resolver.received().remove();
      assertEquals(LONGEST, resolver.received().remove().length);
    }
  }

  @Test
  void repeatedLossOfLargePacketsYieldsAnMtuWarning() throws Exception {
    try (FakeDnsServer resolver =
        new FakeDnsServer(
            question -> question.length < 600 ? refusal(question) : Optional.empty())) {
      OverlayConnectivityChecker check = check(resolver);
      for (int poll = 1; poll < OverlayConnectivityChecker.MISSES; poll++) {
        assertEquals(List.of(), check.probeRound(around()));
      }
      String output = check.probeRound(around()).getFirst();
      assertTrue(output.startsWith("overlay network packets of 1450 bytes"), output);
      assertTrue(output.contains("from 192.0.2.1 to 192.0.2.2, but small ones do"), output);
    }
  }

  @Test
  void warningForABlockedEncryptedNetworkMentionsIpsecEsp() throws Exception {
    try (FakeDnsServer resolver = new FakeDnsServer(bytes -> Optional.empty())) {
      OverlayConnectivityChecker check = check(resolver);
      for (int poll = 1; poll < OverlayConnectivityChecker.MISSES; poll++) {
        assertEquals(List.of(), check.probeRound(around(true)));
      }
      String warning = check.probeRound(around(true)).getFirst();
      assertTrue(warning.contains("allow IP protocol 50 (ESP)"), warning);
    }
  }

  @Test
  void blockedPathIsReportedUntilItRecovers() throws Exception {
    boolean[] open = new boolean[1];
    try (FakeDnsServer resolver =
        new FakeDnsServer(question -> open[0] ? refusal(question) : Optional.empty())) {
      OverlayConnectivityChecker check = check(resolver);
      for (int poll = 1; poll < OverlayConnectivityChecker.MISSES; poll++) {
        assertEquals(List.of(), check.probeRound(around()));
      }
      assertEquals(
          List.of(
              "overlay network traffic does not get from 192.0.2.1 to 192.0.2.2: if both hosts are"
                  + " up, open UDP port 4789 between them"),
          check.probeRound(around()));

      open[0] = true;
      assertEquals(List.of(), check.probeRound(around()));
    }
  }
}
