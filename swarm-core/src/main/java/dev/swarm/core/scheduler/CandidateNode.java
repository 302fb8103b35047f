package dev.swarm.core.scheduler;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.placement.Room;
import dev.swarm.core.spec.TaskPolicy;
import java.util.List;

/** A node that may take tasks of one service during one scheduling pass, with its rank. */
final class CandidateNode {
  private static final int COUNT_BITS = 20;
  private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;

  private final Room room;
  private final boolean failing;
  private final int leaving;
  private int active;

  /**
   * Creates a candidate.
   *
   * @param active the node's runnable tasks, of all services
   * @param leaving the service's tasks on the node that an update will replace; they are not
   *     counted
   * @param failing whether the service's tasks keep failing on the node
   */
  CandidateNode(Room room, int active, int leaving, boolean failing) {
    this.room = room;
    this.failing = failing;
    this.leaving = leaving;
    this.active = active - leaving;
  }

  Room room() {
    return room;
  }

  Node node() {
    return room.node();
  }

  int ofService() {
    return room.ofService() - leaving;
  }

  /** Reserves capacity for one more task and returns its generic resource claims. */
  List<Claim> take(TaskPolicy policy) {
    active++;
    return room.take(policy);
  }

  /**
   * Returns a 41-bit rank; lower is better. Nodes on which the service keeps failing come last. The
   * rest are ordered by their tasks of this service, then by all their tasks.
   */
  long rank() {
    long ofServiceFirst = (long) count(ofService()) << COUNT_BITS | count(active);
    return failing ? 1L << (2 * COUNT_BITS) | ofServiceFirst : ofServiceFirst;
  }

  private static int count(int tasks) {
    return Math.clamp(tasks, 0, COUNT_MAX);
  }
}
