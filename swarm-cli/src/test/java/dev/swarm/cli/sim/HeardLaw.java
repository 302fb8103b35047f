package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;

/** Checks that no worker is marked Down in a run without worker or network faults. */
final class HeardLaw implements Laws.Law {
  private final World world;

  HeardLaw(World world) {
    this.world = world;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    if (!world.workersAreWell() || world.hasBegunDrill()) {
      return;
    }
    for (var id : after.down().keys()) {
      boolean wasDown = before.nodes().find(id).filter(Node::isDown).isPresent();
      if (!wasDown && world.isHost(id)) {
        world.broken("node " + id + " is down, and nothing ails it");
      }
    }
  }
}
