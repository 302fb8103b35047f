package dev.swarm.manager.raft.members;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import docker.swarmkit.v1.WeightedPeer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Read-only view of the Raft voters. It reports which managers vote and are reachable, and whether
 * the quorum survives removing one. Thread-safe.
 */
public final class LogVoters implements Voters {
  /** The weight of every manager in agents' manager lists, as in Docker Engine. */
  private static final int WEIGHT = 10;

  private final ReplicatedLog log;
  private final boolean shared;

  /**
   * Creates a view of the voters of {@code log}. {@code shared} is false if no other manager can
   * join that log.
   */
  public LogVoters(ReplicatedLog log, boolean shared) {
    this.log = log;
    this.shared = shared;
  }

  @Override
  public boolean couldVote(Node node) {
    return shared
        && (node.role() == NodeRole.MANAGER
            || node.description().getEngine().getPluginsList().stream()
                .anyMatch(plugin -> plugin.getType().equals(Node.RUNTIME_PLUGIN)));
  }

  @Override
  public boolean votes(NodeId node) {
    return peer(node).isPresent();
  }

  @Override
  public boolean canDoWithout(NodeId node) {
    return canDoWithoutAll(Set.of(node));
  }

  @Override
  public boolean canDoWithoutAll(Set<NodeId> nodes) {
    List<Peer> left =
        log.peers().stream().filter(peer -> !nodes.contains(new NodeId(peer.id()))).toList();
    long answering = left.stream().filter(peer -> log.reachable(peer.id())).count();
    return answering > left.size() / 2;
  }

  @Override
  public boolean isReachable(NodeId node) {
    return votes(node) && log.reachable(node.value());
  }

  /** Whether there are at least {@code wanted} voters, and all are reachable. */
  public boolean areComplete(int wanted) {
    List<Peer> all = log.peers();
    return all.size() >= wanted && all.stream().allMatch(peer -> log.reachable(peer.id()));
  }

  private Optional<Peer> peer(NodeId node) {
    return log.peers().stream().filter(peer -> peer.id().equals(node.value())).findFirst();
  }

  /**
   * Returns the node's manager status, or empty if it is not a voter. Accurate only on the leader.
   */
  public Optional<ManagerStatus> status(NodeId node) {
    String leader = log.leadership().leaderId();
    return peer(node)
        .map(peer ->
            ManagerStatus.newBuilder()
                .setAddr(peer.address())
                .setLeader(peer.id().equals(leader))
                .setReachability(
                    log.reachable(peer.id()) ? Reachability.REACHABLE : Reachability.UNREACHABLE)
                .build());
  }

  /** Returns all voting managers with equal weights, for agents to choose one to connect to. */
  public List<WeightedPeer> weighted() {
    return log.peers().stream()
        .map(peer ->
            WeightedPeer.newBuilder()
                .setPeer(
                    docker.swarmkit.v1.Peer.newBuilder()
                        .setNodeId(peer.id())
                        .setAddr(peer.address()))
                .setWeight(WEIGHT)
                .build())
        .toList();
  }
}
