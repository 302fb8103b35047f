package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta.Changed;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects a mass failure: more than a third of all nodes going Down together, which suggests a
 * network problem. Only Down workers count: the leader always reaches a majority of managers, so a
 * Down manager is no sign that the leader is isolated. The cluster state caches the result, because
 * rescheduling reads it for every task on the failed nodes.
 */
public final class MassDown {
  /** Nodes that go Down within this window count as failing together. */
  public static final Duration WINDOW = Duration.ofSeconds(10);

  private MassDown() {}

  /**
   * Returns when the last node of the latest mass failure went Down, or {@link Instant#MIN}. A
   * later isolated failure does not change the result.
   */
  static Instant at(Table<NodeId, Node> nodes, Table<NodeId, NodeId> down) {
    if (!isMass(down.size(), nodes.size())) {
      return Instant.MIN;
    }
    List<Instant> since =
        down.keys().stream().flatMap(id -> since(nodes.find(id)).stream()).sorted().toList();
    int first = since.size();
    for (int last = since.size() - 1; last > 0; last--) {
      Instant from = since.get(last).minus(WINDOW);
      while (first > 0 && !since.get(first - 1).isBefore(from)) {
        first--;
      }
      if (isMass(last - first + 1, nodes.size())) {
        return since.get(last);
      }
    }
    return Instant.MIN;
  }

  /** Whether it would be a mass failure if all of {@code failing} were declared Down now. */
  public static boolean wouldForm(Snapshot snapshot, Collection<NodeId> failing, Instant now) {
    Instant from = now.minus(WINDOW);
    long together =
        Stream.concat(failing.stream(), snapshot.down().stream())
            .distinct()
            .flatMap(id -> snapshot.nodes().find(id).stream())
            .filter(node -> node.role() != NodeRole.MANAGER)
            .filter(node -> !node.isDown() || !node.status().since().isBefore(from))
            .count();
    return isMass(Math.toIntExact(together), snapshot.nodes().size());
  }

  /**
   * Whether a node change can affect mass failure detection: a node was added or removed, or a
   * worker's Down status changed.
   */
  public static boolean dependsOn(Changed<Node> changed) {
    return changed.before().isEmpty()
        || changed.after().isEmpty()
        || !since(changed.before()).equals(since(changed.after()));
  }

  private static Optional<Instant> since(Optional<Node> node) {
    return node.filter(it -> it.isDown() && it.role() != NodeRole.MANAGER)
        .map(it -> it.status().since());
  }

  private static boolean isMass(int together, int nodes) {
    return together > 1 && together * 3 > nodes;
  }
}
