package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Peer;
import docker.swarmkit.v1.WeightedPeer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the initial gossip peers of a Docker Engine node. Docker Engine joins gossip through the
 * manager addresses that it receives with its network keys. If no manager's host takes part in
 * gossip, other workers are listed as managers with weight 0. The engine would still dial them
 * occasionally, so the dispatcher withdraws them soon afterwards.
 */
final class GossipPeerSelector {
  /** Maximum number of gossip peers listed. One is enough; the rest are fallbacks. */
  private static final int PEERS_MAX = 5;

  private GossipPeerSelector() {}

  /**
   * Returns gossip peers for node {@code self}; none if it can join gossip at a manager's address.
   */
  static List<WeightedPeer> of(Snapshot snapshot, NodeId self, List<WeightedPeer> managers) {
    Node asking = snapshot.nodes().get(self);
    if (asking == null || !asking.carriesOverlaysByGossip()) {
      return List.of();
    }
    List<Node> others =
        snapshot.nodes().stream()
            .filter(node -> !node.id().equals(self))
            .filter(Node::isReady)
            .filter(node -> node.carriesOverlaysByGossip() || node.tellsStock())
            .filter(node -> !node.status().addr().isEmpty())
            .sorted(Comparator.comparing(Node::id))
            .toList();
    Set<String> hosts =
        managers.stream().map(peer -> host(peer.getPeer().getAddr())).collect(Collectors.toSet());
    if (others.stream().anyMatch(node -> hosts.contains(node.status().addr()))) {
      return List.of();
    }
    return others.stream().flatMap(node -> peer(node).stream()).limit(PEERS_MAX).toList();
  }

  /** Returns the node as a gossip peer; empty if its address is invalid. */
  private static Optional<WeightedPeer> peer(Node node) {
    String at;
    try {
      at = new HostPort(node.status().addr(), HostPort.SWARM_PORT).toString();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    return Optional.of(
        WeightedPeer.newBuilder()
            .setPeer(Peer.newBuilder().setNodeId(node.id().value()).setAddr(at))
            .setWeight(0)
            .build());
  }

  private static String host(String addr) {
    return HostPort.exact(addr).host();
  }
}
