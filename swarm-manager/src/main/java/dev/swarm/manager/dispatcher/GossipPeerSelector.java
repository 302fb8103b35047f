package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Peer;
import docker.swarmkit.v1.WeightedPeer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the initial gossip peers of a Docker Engine node. Docker Engine joins gossip through the
 * manager addresses that it receives with its network keys. If no manager's host takes part in
 * gossip, other workers are listed as managers with weight 0. The engine would still dial them
 * occasionally, so the dispatcher withdraws them soon afterwards. Confined to the dispatcher's
 * event loop.
 */
final class GossipPeerSelector {
  /** Maximum number of gossip peers listed. One is enough; the rest are fallbacks. */
  private static final int PEERS_MAX = 5;

  /** The address of each Ready node that takes part in gossip. */
  private final SortedMap<NodeId, String> members = new TreeMap<>();

  private final Map<String, Integer> membersByAddress = new HashMap<>();

  void reset(Snapshot snapshot) {
    members.clear();
    membersByAddress.clear();
    snapshot.nodes().keys().forEach(id -> update(snapshot, id));
  }

  void update(Snapshot snapshot, NodeId id) {
    String former = members.remove(id);
    if (former != null) {
      membersByAddress.computeIfPresent(former, (key, count) -> count == 1 ? null : count - 1);
    }
    Node node = snapshot.nodes().get(id);
    if (node != null
        && node.isReady()
        && (node.carriesOverlaysByGossip() || node.tellsStock())
        && !node.status().addr().isEmpty()) {
      members.put(id, node.status().addr());
      membersByAddress.merge(node.status().addr(), 1, Integer::sum);
    }
  }

  /** Returns gossip peers for a node; none if it can join gossip at a manager's address. */
  List<WeightedPeer> select(Node self, List<WeightedPeer> managers) {
    if (!self.carriesOverlaysByGossip()
        || managers.stream().anyMatch(manager -> hasOtherMember(self.id(), host(manager)))) {
      return List.of();
    }
    return members.entrySet().stream()
        .filter(member -> !member.getKey().equals(self.id()))
        .flatMap(member -> peer(member.getKey(), member.getValue()).stream())
        .limit(PEERS_MAX)
        .toList();
  }

  private boolean hasOtherMember(NodeId self, String address) {
    return membersByAddress.getOrDefault(address, 0) > (address.equals(members.get(self)) ? 1 : 0);
  }

  /** Returns the node as a gossip peer; empty if its address is invalid. */
  private static Optional<WeightedPeer> peer(NodeId id, String address) {
    String at;
    try {
      at = new HostPort(address, HostPort.SWARM_PORT).toString();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    return Optional.of(
        WeightedPeer.newBuilder()
            .setPeer(Peer.newBuilder().setNodeId(id.value()).setAddr(at))
            .setWeight(0)
            .build());
  }

  private static String host(WeightedPeer manager) {
    return HostPort.exact(manager.getPeer().getAddr()).host();
  }
}
