package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;

/** Checks that no worker is marked Down in a run without worker or network faults. */
final class HealthyNodeStaysUpInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;

  HealthyNodeStaysUpInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    if (simulation.faults().workersAffected() || simulation.hasBegunDrill()) {
      return;
    }
    for (var id : after.down().keys()) {
      boolean wasDown = before.nodes().find(id).filter(Node::isDown).isPresent();
      if (!wasDown && simulation.isHost(id)) {
        simulation.reportViolation("node " + id + " is down, and nothing ails it");
      }
    }
  }
}
