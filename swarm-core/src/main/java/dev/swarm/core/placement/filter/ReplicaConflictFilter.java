package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Slot;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Allows one replica per node if a {@code --conflicts} pattern matches the service's own name. */
final class ReplicaConflictFilter implements Filter.OfRoom {
  @Override
  public boolean concerns(Needs needs) {
    return needs.neighbors().ownPattern().isPresent();
  }

  @Override
  public boolean admits(Room room, Needs needs) {
    return room.ofService() == 0 && needs.neighbors().replicasOn(room.node().id()).isEmpty();
  }

  /** A task may join the task that it replaces, so that an update needs no spare node. */
  @Override
  public boolean admits(Room room, Needs needs, Slot slot) {
    return admits(room, needs)
        || (!room.hasTaken()
            && needs.neighbors().replicasOn(room.node().id()).equals(List.of(slot)));
  }

  @Override
  public String sentence() {
    return "another replica on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfRoom.super.explain(nodes, which, needs)
        + ": the service matches its own --conflicts "
        + needs.neighbors().ownPattern().orElseThrow();
  }
}
