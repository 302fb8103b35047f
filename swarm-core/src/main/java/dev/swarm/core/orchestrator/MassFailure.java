package dev.swarm.core.orchestrator;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The brake on rescheduling. When many nodes vanish at once the likelier cause is the network or
 * this manager, and moving all their tasks would do more harm than waiting. Managers do not count:
 * whoever leads hears a majority of them, or it would not lead.
 */
public final class MassFailure {
  /** Nodes that went down within this time of each other went together. */
  static final Duration WINDOW = Duration.ofSeconds(10);

  /** How long their tasks stay, counted from the last of them. */
  static final Duration GRACE = Duration.ofSeconds(30);

  private MassFailure() {}

  /**
   * Until when tasks of down nodes stay where they are; {@link Instant#MIN} when nothing is held.
   */
  public static Instant heldUntil(Snapshot snapshot) {
    int nodes = snapshot.nodes().size();
    return isMass(snapshot.down().size(), nodes) ? heldUntil(down(snapshot), nodes) : Instant.MIN;
  }

  /** The latest mass counts: a node that goes alone after it does not release the brake. */
  private static Instant heldUntil(Stream<Node> down, int nodes) {
    List<Instant> since =
        down.filter(node -> node.role() != NodeRole.MANAGER)
            .map(node -> node.status().since())
            .sorted()
            .toList();
    int first = since.size();
    for (int last = since.size() - 1; last > 0; last--) {
      Instant from = since.get(last).minus(WINDOW);
      while (first > 0 && !since.get(first - 1).isBefore(from)) {
        first--;
      }
      if (isMass(last - first + 1, nodes)) {
        return since.get(last).plus(GRACE);
      }
    }
    return Instant.MIN;
  }

  private static boolean isMass(int together, int nodes) {
    return together > 1 && together * 3 > nodes;
  }

  private static Stream<Node> down(Snapshot snapshot) {
    return snapshot.down().keys().stream().flatMap(id -> snapshot.nodes().find(id).stream());
  }

  /** Whether the hold ends sooner than it did before {@code changes}, which led to {@code now}. */
  static boolean endsSooner(Snapshot now, List<Changed<Node>> changes) {
    if (changes.isEmpty() || now.down().isEmpty()) {
      return false;
    }
    Map<NodeId, Optional<Node>> before = new LinkedHashMap<>();
    int nodes = now.nodes().size();
    for (Changed<Node> changed : changes) {
      before.putIfAbsent(changed.latest().id(), changed.before());
      nodes += (changed.before().isPresent() ? 1 : 0) - (changed.after().isPresent() ? 1 : 0);
    }
    if (!isMass(now.down().size() + before.size(), nodes)) {
      return false;
    }
    Stream<Node> downBefore =
        Stream.concat(
            down(now).filter(node -> !before.containsKey(node.id())),
            before.values().stream().flatMap(Optional::stream).filter(Node::isDown));
    return heldUntil(now).isBefore(heldUntil(downBefore, nodes));
  }

  /**
   * Whether a node that went down at {@code since} is one of those whose tasks were held.
   *
   * @param heldUntil see {@link #heldUntil}
   */
  static boolean wentTogether(Instant heldUntil, Instant since) {
    return since.isBefore(heldUntil) && !since.isBefore(heldUntil.minus(GRACE).minus(WINDOW));
  }
}
