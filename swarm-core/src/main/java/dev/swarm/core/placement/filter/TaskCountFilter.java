package dev.swarm.core.placement.filter;

import dev.swarm.core.store.NodeTaskLimit;

/** A scheduler filter that enforces the {@link NodeTaskLimit}. System services are exempt. */
final class TaskCountFilter implements Filter.OfRoom {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.system();
  }

  @Override
  public boolean admits(Room room, Needs needs) {
    return room.ofAllServices() < NodeTaskLimit.of(room.node());
  }

  @Override
  public String sentence() {
    return "the daemon's heap is too small for more tasks on %d node%s";
  }
}
