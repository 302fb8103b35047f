package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;

/** Where nothing ails workers, their machines or their network, none of them is ever down. */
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
