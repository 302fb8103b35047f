package dev.swarm.node;

import dev.swarm.manager.Manager;
import java.time.Duration;

/** A node's role. A manager signals its elections, so its role needs no frequent poll. */
record NodeRoleSource(SwarmNode node) implements RoleWatcher.Source {
  @Override
  public LocalRole role() {
    return node.role();
  }

  @Override
  public boolean awaitChange(LocalRole seen, Duration limit) throws InterruptedException {
    Manager manager = node.manager().orElse(null);
    return manager != null
        && seen.isManager()
        && manager.awaitLeadershipChange(seen == LocalRole.LEADER, limit);
  }
}
