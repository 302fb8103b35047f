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
 * Finds out when more than a third of all nodes went down together. The snapshot keeps the answer,
 * because every task of those nodes asks. Managers do not count: whoever leads hears a majority of
 * them, or it would not lead.
 */
public final class MassDown {
  /** Nodes that went down within this time of each other went together. */
  public static final Duration WINDOW = Duration.ofSeconds(10);

  private MassDown() {}

  /**
   * When the last node of the latest mass went, or {@link Instant#MIN}. One that goes alone after
   * it changes nothing.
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

  /** Whether the change can alter {@link Snapshot#massDownAt}. */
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
