package dev.swarm.worker.network.names;

import dev.swarm.core.kernel.NodeFacts;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkState;
import dev.swarm.worker.network.names.DnsForwarder.Transport;
import dev.swarm.worker.network.names.UpstreamSelector.Server;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects blocked overlay traffic and MTU problems between this node and other nodes, except Docker
 * Engine nodes. It sends a small and an MTU-sized DNS query to each node's resolver. Any response
 * except SERVFAIL, even a refusal, counts as a working path.
 */
final class OverlayConnectivityChecker {
  static final int NODES_PER_ROUND = 16;

  /** The number of consecutive lost probes after which a path is reported. */
  static final int MISSES = 3;

  private static final int IP_AND_UDP_BYTES = 28;
  private static final int PADDING = 12; // RFC 7830
  private static final int PADDING_HEADER_BYTES = 4;
  private static final int ROOT_QUESTION_BYTES = 5;

  private final DnsForwarder dnsForwarder;
  private final int port;
  private final Map<NodeId, PathStatus> paths = new HashMap<>();
  private long rounds;

  /** The path to one node, with the counts of consecutive lost small and large probes. */
  private record PathStatus(IpAddress to, long lastProbeRound, int small, int large) {}

  record CheckedNetwork(NetworkState network, NodeFacts facts) {
    private List<NetworkNode> others() {
      return network.nodes().values().stream()
          .filter(node -> !node.id().equals(facts.node()))
          .filter(node -> node.isReachable() && node.address().isPresent())
          .filter(node -> !node.stock()) // Docker Engine has no resolver at that address
          .toList();
    }

    private int packetBytes() {
      return facts.mtuOf(network.shape());
    }
  }

  OverlayConnectivityChecker(DnsForwarder dnsForwarder, int port) {
    this.dnsForwarder = dnsForwarder;
    this.port = port;
  }

  /**
   * Probes up to 16 nodes, starting with those that missed a probe. Blocks.
   *
   * @return a message for the operator about each node that overlay traffic does not reach
   */
  synchronized List<String> probeRound(CheckedNetwork checkedNetwork) {
    rounds++;
    List<NetworkNode> others = checkedNetwork.others();
    paths.keySet().retainAll(others.stream().map(NetworkNode::id).toList());
    others.stream()
        .sorted(
            Comparator.comparing(this::isSuspect)
                .reversed()
                .thenComparingLong(this::lastProbeRound))
        .limit(NODES_PER_ROUND)
        .forEach(node -> paths.put(node.id(), ask(node, checkedNetwork)));
    List<String> blocked = new ArrayList<>();
    for (PathStatus pathStatus : paths.values()) {
      if (!pathStatus.to().sameFamily(checkedNetwork.facts().dataPath())) {
        blocked.add(
            ("overlay network traffic cannot get from %s to %s: all nodes must use the same IP"
                    + " version for --data-path-addr, which defaults to --advertise-addr")
                .formatted(checkedNetwork.facts().dataPath(), pathStatus.to()));
      } else if (pathStatus.small() >= MISSES && checkedNetwork.network().shape().encrypted()) {
        blocked.add(
            ("encrypted overlay network traffic does not get from %s to %s: if both hosts are up,"
                    + " allow IP protocol 50 (ESP) and UDP port %d between them")
                .formatted(
                    checkedNetwork.facts().dataPath(),
                    pathStatus.to(),
                    checkedNetwork.facts().vxlanPort()));
      } else if (pathStatus.small() >= MISSES) {
        blocked.add(
            ("overlay network traffic does not get from %s to %s: if both hosts are up, open UDP"
                    + " port %d between them")
                .formatted(
                    checkedNetwork.facts().dataPath(),
                    pathStatus.to(),
                    checkedNetwork.facts().vxlanPort()));
      } else if (pathStatus.large() >= MISSES) {
        blocked.add(
            ("overlay network packets of %1$d bytes do not get from %2$s to %3$s, but small ones"
                 + " do: raise the path MTU between these nodes to %4$d bytes, or create networks"
                 + " with a smaller --opt com.docker.network.driver.mtu")
                .formatted(
                    checkedNetwork.packetBytes(),
                    checkedNetwork.facts().dataPath(),
                    pathStatus.to(),
                    checkedNetwork.network().shape().mtu().orElse(checkedNetwork.facts().mtu())));
      }
    }
    blocked.sort(Comparator.naturalOrder());
    return blocked;
  }

  private boolean isSuspect(NetworkNode node) {
    PathStatus pathStatus = paths.get(node.id());
    return pathStatus != null && pathStatus.small() + pathStatus.large() > 0;
  }

  private long lastProbeRound(NetworkNode node) {
    PathStatus pathStatus = paths.get(node.id());
    return pathStatus == null ? 0 : pathStatus.lastProbeRound();
  }

  private PathStatus ask(NetworkNode node, CheckedNetwork checkedNetwork) {
    PathStatus before =
        paths.getOrDefault(node.id(), new PathStatus(node.tunnelEndpoint(), 0, 0, 0));
    Server server =
        new Server(
            new InetSocketAddress(node.address().orElseThrow().toString(), port),
            Optional.of(checkedNetwork.network().shape().id()));
    if (!arrives(server, 0)) {
      return new PathStatus(node.tunnelEndpoint(), rounds, before.small() + 1, before.large());
    }
    boolean large = arrives(server, checkedNetwork.packetBytes() - IP_AND_UDP_BYTES);
    return new PathStatus(node.tunnelEndpoint(), rounds, 0, large ? 0 : before.large() + 1);
  }

  private boolean arrives(Server server, int bytes) {
    if (!(DnsQuery.read(question(Math.min(bytes, DnsQuery.BYTES_MAX)))
        instanceof DnsQuery.ParseResult.Asked(DnsQuery dnsQuery))) {
      throw new IllegalStateException("cannot build a DNS query of " + bytes + " bytes");
    }
    // The forwarder reports a timeout as SERVFAIL.
    byte[] reply = dnsForwarder.ask(dnsQuery, List.of(server), Transport.UDP);
    return DnsWire.responseCode(reply) != DnsWire.SERVFAIL;
  }

  /** Returns a query for the root's name servers, padded to {@code bytes} if it is smaller. */
  private static byte[] question(int bytes) {
    int plain = DnsWire.HEADER_BYTES + ROOT_QUESTION_BYTES + DnsWire.OPT_BYTES;
    int padding = bytes - plain - PADDING_HEADER_BYTES;
    ByteBuffer message = ByteBuffer.allocate(padding > 0 ? bytes : plain);
    // The forwarder chooses the ID. One question and one additional record follow.
    DnsWire.putFields(message, 0, DnsWire.FLAG_RECURSION_DESIRED, 1, 0, 0, 1);
    DnsWire.putFields(message.put((byte) 0), DnsWire.TYPE_NS, DnsWire.CLASS_IN);
    DnsWire.putOpt(message, DnsQuery.BYTES_MAX, message.capacity() - plain);
    if (padding > 0) {
      DnsWire.putFields(message, PADDING, padding);
    }
    return message.array();
  }
}
