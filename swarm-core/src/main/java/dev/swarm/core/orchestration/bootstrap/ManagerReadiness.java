package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a manager does its part for the quorum. Another manager's failure is no obstacle,
 * or it would make every copy of an application unready.
 */
public final class ManagerReadiness {
  private ManagerReadiness() {}

  /** Returns why the next manager must not be replaced yet; empty if {@code self} is ready. */
  public static Optional<String> obstacle(Snapshot state, NodeId self, List<NodeId> voters) {
    if (!voters.contains(self)) {
      return Optional.of("its manager is not a Raft voter");
    }
    if (state.nodes().find(self).filter(ManagerReadiness::staysManager).isEmpty()) {
      return Optional.of("it is being demoted");
    }
    return voters.stream()
        .flatMap(voter -> state.nodes().find(voter).stream())
        .filter(voter -> !staysManager(voter) && isFormerNode(voter, self))
        .findFirst()
        .map(former -> "the replaced manager " + former.id() + " still counts for the quorum");
  }

  private static boolean staysManager(Node node) {
    return node.spec().getDesiredRole() == NodeRole.MANAGER;
  }

  private static boolean isFormerNode(Node node, NodeId self) {
    return node.spec()
        .getAnnotations()
        .getLabelsOrDefault(Copies.REPLACED_BY, "")
        .equals(self.value());
  }
}
