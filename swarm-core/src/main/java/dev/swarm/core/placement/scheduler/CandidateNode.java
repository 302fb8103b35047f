package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.store.NodeLoad;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node and its rank during one scheduling pass for one service. Ranking needs only the node's
 * task counts, so the more expensive filters run only on demand.
 */
final class CandidateNode {
  private static final int COUNT_BITS = 20;
  private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;

  private final Node node;
  private final NodeLoad load;
  private final ServiceId service;
  private final boolean failing;
  private int ofService;
  private int active;

  /** Set once the node has passed the filters on its attributes. */
  private @Nullable Room room;

  /**
   * Creates a candidate.
   *
   * @param leaving the service's tasks on the node that an update will replace; they are not
   *     counted
   * @param failing whether the service's tasks keep failing on the node
   */
  CandidateNode(Node node, NodeLoad load, ServiceId service, int leaving, boolean failing) {
    this.node = node;
    this.load = load;
    this.service = service;
    this.failing = failing;
    ofService = load.activeOf(service) - leaving;
    active = load.active() - leaving;
  }

  /** Whether the node can take one more task; if not, {@code filters} counts the rejection. */
  boolean fits(Filters filters) {
    if (room == null) {
      if (!filters.admit(node)) {
        return false;
      }
      room = new Room(node, load, service);
    }
    return filters.admit(room);
  }

  Node node() {
    return node;
  }

  /** Ranks this node after the other nodes that have as many tasks of the service. */
  void loseTies() {
    active += COUNT_MAX / 2;
  }

  boolean isFailing() {
    return failing;
  }

  int ofService() {
    return ofService;
  }

  /** Reserves capacity for a task that {@link #fits}, and returns its generic resource claims. */
  List<Claim> take(TaskPolicy policy) {
    ofService++;
    active++;
    return Objects.requireNonNull(room).take(policy);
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
