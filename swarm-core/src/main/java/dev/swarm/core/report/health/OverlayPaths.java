package dev.swarm.core.report.health;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.FailedPath;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.PathReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides from the nodes' probes whether their overlay traffic reaches the other nodes. */
public final class OverlayPaths {
  /** A path keeps failing if its consecutive lost probes span this time. */
  public static final Duration FAILING_MIN = Duration.ofSeconds(30);

  /** The most failed paths in a node's report. */
  public static final int REPORTED_MAX = 16;

  /** In a large swarm, a node needs many minutes to probe all others, so a sample must do. */
  private static final int CONFIRMING_MAX = 16;

  private OverlayPaths() {}

  /**
   * Returns the status of each node that should probe the others.
   *
   * @param reports has an entry for each node that has sent a heartbeat to this leader
   */
  public static Map<NodeId, NodeStats.Paths> statuses(
      Snapshot state, Map<NodeId, HostReport> reports) {
    Set<NodeId> members = readyIngressMembers(state);
    Map<NodeId, NodeStats.Paths> statuses = new HashMap<>();
    for (NodeId member : members) {
      HostReport report = reports.get(member);
      if (report == null) {
        statuses.put(member, NodeStats.Paths.UNCONFIRMED);
      } else if (report.hasPaths()) {
        statuses.put(member, status(report.getPaths(), members));
      }
    }
    return statuses;
  }

  private static NodeStats.Paths status(PathReport paths, Set<NodeId> members) {
    boolean failing =
        paths.getFailedList().stream()
            .map(FailedPath::getNodeId)
            .map(NodeId::new)
            .anyMatch(members::contains);
    return !failing && paths.getWorking() >= Math.min(members.size() - 1, CONFIRMING_MAX)
        ? NodeStats.Paths.CONFIRMED
        : NodeStats.Paths.UNCONFIRMED;
  }

  /** Omits Docker Engine nodes, which neither send nor answer probes. */
  private static Set<NodeId> readyIngressMembers(Snapshot state) {
    String ingress = TaskNetworks.ingress(state).map(Network::id).orElse("");
    return state.nodes().stream()
        .filter(node -> node.isReady() && !node.carriesOverlaysByGossip())
        .filter(node -> node.networks().stream().anyMatch(own -> own.network().equals(ingress)))
        .map(Node::id)
        .collect(Collectors.toSet());
  }
}
