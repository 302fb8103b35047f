package dev.swarm.core.placement.filter;

/** Passes nodes with enough free CPU, memory and generic resources for the task's reservations. */
final class ResourceFilter implements Filter.OfRoom {
  @Override
  public boolean concerns(Needs needs) {
    return needs.policy().reserves();
  }

  @Override
  public boolean admits(Room room, Needs needs) {
    return room.hasResources(needs.policy());
  }

  @Override
  public String sentence() {
    return "insufficient resources on %d node%s";
  }
}
