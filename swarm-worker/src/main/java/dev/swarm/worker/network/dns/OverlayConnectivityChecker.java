package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.report.health.OverlayPaths;
import dev.swarm.v1.FailedPath;
import dev.swarm.worker.network.dns.DnsForwarder.Transport;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects blocked overlay traffic and MTU problems between this node and other nodes, except Docker
 * Engine nodes. It sends a small and an MTU-sized DNS query to each node's resolver. Any response
 * except SERVFAIL, even a refusal, counts as a working path.
 */
final class OverlayConnectivityChecker {
  /** A round ends its probes of new or working paths after this many. */
  static final int NODES_PER_ROUND = 4;

  /** A round ends its probes of failing paths after this many losses, each of which takes 1 s. */
  static final int LOSSES_PER_ROUND = 4;

  /** The least number of consecutive lost probes after which a path is reported. */
  static final int MISSES = 3;

  /** The least time between two probes of a working path. */
  static final Duration WORKING_INTERVAL = Duration.ofSeconds(15);

  private static final int IP_AND_UDP_BYTES = 28;
  private static final int PADDING = 12; // RFC 7830
  private static final int PADDING_HEADER_BYTES = 4;
  private static final int ROOT_QUESTION_BYTES = 5;

  private final DnsForwarder dnsForwarder;
  private final int port;
  private final Clock clock;
  private final Map<NodeId, PathStatus> paths = new HashMap<>();

  /** Consecutive lost probes, with the times of the first and the last by the monotonic clock. */
  record Losses(int count, long firstNanos, long lastNanos) {
    static final Losses NONE = new Losses(0, 0, 0);

    private Losses plus(long now) {
      return new Losses(count + 1, count == 0 ? now : firstNanos, now);
    }

    private boolean persist() {
      return count >= MISSES && lastNanos - firstNanos >= OverlayPaths.FAILING_MIN.toNanos();
    }
  }

  /** The path to one node, with its lost small and large probes. */
  private record PathStatus(long probedNanos, Losses small, Losses large) {
    private boolean works() {
      return small.count() + large.count() == 0;
    }
  }

  /** A path that keeps failing. The {@code warning} is for the operator, and has a remedy. */
  record Failure(NodeId node, FailedPath.Cause cause, Losses losses, String warning) {}

  /** The state of all probed paths. {@code working} counts those that answered the last probe. */
  record Findings(int working, List<Failure> failures) {
    static final Findings NONE = new Findings(0, List.of());
  }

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

  OverlayConnectivityChecker(DnsForwarder dnsForwarder, int port, Clock clock) {
    this.dnsForwarder = dnsForwarder;
    this.port = port;
    this.clock = clock;
  }

  /**
   * Probes the failing paths, and a few others. The two have separate limits, so that dead nodes
   * cannot use up a round. Blocks.
   *
   * @param checked empty if this node has no network to probe
   */
  synchronized Findings probeRound(Optional<CheckedNetwork> checked) {
    List<NetworkNode> others = checked.map(CheckedNetwork::others).orElse(List.of());
    paths.keySet().retainAll(others.stream().map(NetworkNode::id).collect(Collectors.toSet()));
    if (others.isEmpty()) {
      return Findings.NONE;
    }
    CheckedNetwork network = checked.orElseThrow();
    long now = clock.nanoTime();
    Map<Boolean, List<NetworkNode>> byFailing =
        others.stream()
            .sorted(Comparator.comparing((NetworkNode node) -> sinceProbe(node, now)).reversed())
            .collect(Collectors.partitioningBy(this::isFailing));
    int losses = 0;
    for (NetworkNode node : byFailing.getOrDefault(true, List.of())) {
      if (losses < LOSSES_PER_ROUND && !probe(node, network)) {
        losses++;
      }
    }
    byFailing.getOrDefault(false, List.of()).stream()
        .filter(node -> sinceProbe(node, now).compareTo(WORKING_INTERVAL) >= 0)
        .limit(NODES_PER_ROUND)
        .forEach(node -> probe(node, network));
    return new Findings(
        (int) paths.values().stream().filter(PathStatus::works).count(),
        others.stream().flatMap(node -> failure(node, network).stream()).toList());
  }

  private boolean isFailing(NetworkNode node) {
    PathStatus path = paths.get(node.id());
    return path != null && !path.works();
  }

  private Duration sinceProbe(NetworkNode node, long now) {
    PathStatus path = paths.get(node.id());
    return Duration.ofNanos(path == null ? Long.MAX_VALUE : now - path.probedNanos());
  }

  /** Records the result, and returns whether the path works. */
  private boolean probe(NetworkNode node, CheckedNetwork network) {
    long now = clock.nanoTime();
    PathStatus before =
        paths.getOrDefault(node.id(), new PathStatus(now, Losses.NONE, Losses.NONE));
    Server server =
        new Server(
            new InetSocketAddress(node.address().orElseThrow().toString(), port),
            Optional.of(network.network().shape().id()));
    PathStatus after;
    if (!arrives(server, 0)) {
      after = new PathStatus(now, before.small().plus(now), before.large());
    } else if (!arrives(server, network.packetBytes() - IP_AND_UDP_BYTES)) {
      after = new PathStatus(now, Losses.NONE, before.large().plus(now));
    } else {
      after = new PathStatus(now, Losses.NONE, Losses.NONE);
    }
    paths.put(node.id(), after);
    return after.works();
  }

  private Optional<Failure> failure(NetworkNode node, CheckedNetwork network) {
    PathStatus path = paths.get(node.id());
    if (path == null) {
      return Optional.empty();
    }
    if (path.small().persist()) {
      return Optional.of(totalLoss(node, network, path.small()));
    }
    return path.large().persist()
        ? Optional.of(largeLoss(node, network, path.large()))
        : Optional.empty();
  }

  private static Failure totalLoss(NetworkNode node, CheckedNetwork network, Losses losses) {
    IpAddress from = network.facts().dataPath();
    IpAddress to = node.tunnelEndpoint();
    int vxlanPort = network.facts().vxlanPort();
    if (!to.sameFamily(from)) {
      return new Failure(
          node.id(),
          FailedPath.Cause.IP_VERSION,
          losses,
          "overlay network traffic cannot get from %s to %s: all nodes must use the same IP version for --data-path-addr, which defaults to --advertise-addr"
              .formatted(from, to));
    }
    if (network.network().shape().encrypted()) {
      return new Failure(
          node.id(),
          FailedPath.Cause.ENCRYPTED,
          losses,
          "encrypted overlay network traffic does not get from %s to %s: if both hosts are up, allow IP protocol 50 (ESP) and UDP port %d between them"
              .formatted(from, to, vxlanPort));
    }
    return new Failure(
        node.id(),
        FailedPath.Cause.BLOCKED,
        losses,
        "overlay network traffic does not get from %s to %s: if both hosts are up, open UDP port %d between them"
            .formatted(from, to, vxlanPort));
  }

  private static Failure largeLoss(NetworkNode node, CheckedNetwork network, Losses losses) {
    return new Failure(
        node.id(),
        FailedPath.Cause.MTU,
        losses,
        "overlay network packets of %d bytes do not get from %s to %s, but small ones do: raise the path MTU between these nodes to %d bytes, or create networks with a smaller --opt com.docker.network.driver.mtu"
            .formatted(
                network.packetBytes(),
                network.facts().dataPath(),
                node.tunnelEndpoint(),
                network.network().shape().mtu().orElse(network.facts().mtu())));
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
