package dev.swarm.worker.network.names;

import dev.swarm.core.kernel.NodeFacts;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkState;
import dev.swarm.worker.network.names.Forwarder.Transport;
import dev.swarm.worker.network.names.Servers.Server;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.xbill.DNS.DClass;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Detects blocked overlay traffic and MTU problems on the paths from this node to other native
 * nodes. It sends a small and a full-size DNS query to each node's resolver; any response, even a
 * refusal, proves that the path works.
 */
final class PathCheck {
  /** The maximum number of nodes probed per round; larger clusters are probed in turn. */
  static final int NODES_AT_ONCE = 16;

  /** The number of consecutive lost probes after which a path is reported. */
  static final int MISSES = 3;

  private static final int IP_AND_UDP_BYTES = 28;
  private static final int PADDING = 12; // RFC 7830
  private static final int PADDING_HEADER_BYTES = 4;

  private final Forwarder forwarder;
  private final int port;
  private final Map<NodeId, Way> ways = new HashMap<>();
  private long looks;

  /** The path to one node, with the counts of consecutive lost small and large probes. */
  private record Way(IpAddress to, long lookedAt, int small, int large) {}

  /** The network to check, with this node's local configuration. */
  record Around(NetworkState network, NodeFacts facts) {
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

  /** Creates a check that probes the resolvers at {@code port}. */
  PathCheck(Forwarder forwarder, int port) {
    this.forwarder = forwarder;
    this.port = port;
  }

  /**
   * Probes one round of nodes, starting with those that missed a probe. Blocks.
   *
   * @return a message for the operator about each blocked path
   */
  synchronized List<String> look(Around around) {
    looks++;
    List<NetworkNode> others = around.others();
    ways.keySet().retainAll(others.stream().map(NetworkNode::id).toList());
    others.stream()
        .sorted(Comparator.comparing(this::isInDoubt).reversed().thenComparingLong(this::lookedAt))
        .limit(NODES_AT_ONCE)
        .forEach(node -> ways.put(node.id(), ask(node, around)));
    List<String> blocked = new ArrayList<>();
    for (Way way : ways.values()) {
      if (!way.to().sameFamily(around.facts().dataPath())) {
        blocked.add(
            ("overlay network traffic cannot get from %s to %s: all nodes must use the same IP"
                    + " version for --data-path-addr, which defaults to --advertise-addr")
                .formatted(around.facts().dataPath(), way.to()));
      } else if (way.small() >= MISSES && around.network().shape().encrypted()) {
        blocked.add(
            ("encrypted overlay network traffic does not get from %s to %s: if both hosts are up,"
                    + " allow IP protocol 50 (ESP) and UDP port %d between them")
                .formatted(around.facts().dataPath(), way.to(), around.facts().vxlanPort()));
      } else if (way.small() >= MISSES) {
        blocked.add(
            ("overlay network traffic does not get from %s to %s: if both hosts are up, open UDP"
                    + " port %d between them")
                .formatted(around.facts().dataPath(), way.to(), around.facts().vxlanPort()));
      } else if (way.large() >= MISSES) {
        blocked.add(
            ("overlay network packets of %1$d bytes do not get from %2$s to %3$s, but small ones"
                 + " do: raise the path MTU between these nodes to %4$d bytes, or create networks"
                 + " with a smaller --opt com.docker.network.driver.mtu")
                .formatted(
                    around.packetBytes(),
                    around.facts().dataPath(),
                    way.to(),
                    around.network().shape().mtu().orElse(around.facts().mtu())));
      }
    }
    blocked.sort(Comparator.naturalOrder());
    return blocked;
  }

  private boolean isInDoubt(NetworkNode node) {
    Way way = ways.get(node.id());
    return way != null && way.small() + way.large() > 0;
  }

  private long lookedAt(NetworkNode node) {
    Way way = ways.get(node.id());
    return way == null ? 0 : way.lookedAt();
  }

  private Way ask(NetworkNode node, Around around) {
    Way before = ways.getOrDefault(node.id(), new Way(node.tunnelEndpoint(), 0, 0, 0));
    Server server =
        new Server(
            new InetSocketAddress(node.address().orElseThrow().toString(), port),
            Optional.of(around.network().shape().id()));
    if (!arrives(server, 0)) {
      return new Way(node.tunnelEndpoint(), looks, before.small() + 1, before.large());
    }
    boolean large = arrives(server, around.packetBytes() - IP_AND_UDP_BYTES);
    return new Way(node.tunnelEndpoint(), looks, 0, large ? 0 : before.large() + 1);
  }

  private boolean arrives(Server server, int bytes) {
    if (!(Query.read(question(Math.min(bytes, Query.BYTES_MAX)))
        instanceof Query.Received.Asked(Query query))) {
      throw new IllegalStateException("cannot build a DNS query of " + bytes + " bytes");
    }
    // The forwarder reports a timeout as SERVFAIL.
    return (forwarder.ask(query, List.of(server), Transport.UDP)[3] & 0xf) != Rcode.SERVFAIL;
  }

  /** Builds a query for the root zone, padded to {@code bytes} if it is shorter. */
  private static byte[] question(int bytes) {
    Message message = Message.newQuery(Record.newRecord(Name.root, Type.NS, DClass.IN));
    OPTRecord plain = new OPTRecord(Query.BYTES_MAX, 0, 0);
    message.addRecord(plain, Section.ADDITIONAL);
    int padding = bytes - message.toWire().length - PADDING_HEADER_BYTES;
    if (padding > 0) {
      message.removeRecord(plain, Section.ADDITIONAL);
      message.addRecord(
          new OPTRecord(
              Query.BYTES_MAX, 0, 0, 0, List.of(new GenericEDNSOption(PADDING, new byte[padding]))),
          Section.ADDITIONAL);
    }
    return message.toWire();
  }
}
