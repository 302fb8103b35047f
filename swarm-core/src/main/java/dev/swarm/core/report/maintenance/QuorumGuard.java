package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Node;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.v1.MaintenanceOptions;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import java.util.Optional;

/** Keeps maintenance away from a manager that the quorum depends on. */
final class QuorumGuard {
  private QuorumGuard() {}

  /** Returns why the node must stay up, if it must. */
  static Optional<String> refusal(Node node, MaintenanceOptions options, MaintenanceFacts facts) {
    if (node.role() != NodeRole.MANAGER || options.getAllowQuorumLoss()) {
      return Optional.empty();
    }
    List<ManagerHealth> managers = facts.health().managers();
    int needed = managers.size() / 2 + 1;
    long remaining =
        managers.stream()
            .filter(manager -> manager.serves() && !manager.id().equals(node.id().value()))
            .count();
    return remaining >= needed
        ? Optional.empty()
        : Optional.of(
            "the swarm would lose its quorum while manager %s is offline (%d of %d managers would remain, %d needed): add or repair a manager, or use --allow-quorum-loss"
                .formatted(node.name(), remaining, managers.size(), needed));
  }
}
