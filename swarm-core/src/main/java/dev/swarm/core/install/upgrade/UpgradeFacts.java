package dev.swarm.core.install.upgrade;

import docker.swarmkit.v1.Cluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A swarm's state, as far as the managers of every version from 0.2.0 report it.
 *
 * @param serving the IDs of the managers that can read and commit
 * @param nodeProblems the kinds of problem that health reports, by node ID
 */
public record UpgradeFacts(
    Cluster swarm,
    List<UpgradeNode> nodes,
    Set<String> serving,
    Map<String, Set<String>> nodeProblems,
    List<Replicas> services) {

  /**
   * The task counts of a service.
   *
   * @param stopsOnDisconnect whether the service has {@code --on-disconnect}
   */
  public record Replicas(
      String service,
      long desired,
      long running,
      boolean crashLooping,
      boolean stopsOnDisconnect) {}

  /** The operations that a daemon's restart could make fail. */
  public record Operations(boolean backup, boolean maintenance, List<String> deployingStacks) {}

  public Optional<UpgradeNode> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  List<UpgradeNode> managers() {
    return nodes.stream().filter(UpgradeNode::isManager).toList();
  }
}
