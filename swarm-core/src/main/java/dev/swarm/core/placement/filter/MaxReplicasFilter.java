package dev.swarm.core.placement.filter;

/** A scheduler filter that enforces a service's {@code --replicas-max-per-node} limit. */
final class MaxReplicasFilter implements Filter.OfRoom {
  @Override
  public boolean concerns(Needs needs) {
    return needs.policy().maxReplicas() > 0;
  }

  @Override
  public boolean admits(Room room, Needs needs) {
    return room.ofService() < needs.policy().maxReplicas();
  }

  @Override
  public String sentence() {
    return "max replicas per node limit exceeded on %d node%s";
  }
}
