package dev.swarm.core.orchestrator;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.MassDown;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * The rescheduling hold after a mass failure. When many nodes fail together, the likely cause is
 * the network or this manager, and moving all their tasks would do more harm than waiting.
 *
 * <p>The hold follows from the nodes that are Down. It is also stored with each of them, so that it
 * does not end for one node when the others return.
 */
public final class MassFailure {
  /** The length of the hold, counted from the last node's failure. */
  static final Duration GRACE = Duration.ofSeconds(30);

  private MassFailure() {}

  /** Returns when the last mass-failure hold ends; {@link Instant#MIN} if there is none. */
  public static Instant heldUntil(Snapshot snapshot) {
    return snapshot.down().stream()
        .flatMap(id -> snapshot.nodes().find(id).stream())
        .filter(MassFailure::hasStoredHold)
        .map(node -> heldUntil(snapshot, node))
        .max(Comparator.naturalOrder())
        .orElseGet(() -> derivedHold(snapshot));
  }

  /** Returns the time until which the tasks of a Down node are held. */
  static Instant heldUntil(Snapshot snapshot, Node node) {
    Instant derived = derivedHold(snapshot);
    Instant stored = node.status().holdUntil();
    return derived.isAfter(stored) ? derived : stored;
  }

  /** Whether a Down node is one of those whose tasks were held after a mass failure. */
  static boolean includes(Snapshot snapshot, Node node) {
    return hasStoredHold(node) || wentTogether(snapshot, node);
  }

  /**
   * Returns the Down node with the current hold stored in it; empty if nothing needs to be stored.
   */
  static Optional<Node> withStoredHold(Snapshot snapshot, Node node, Instant now) {
    Instant until = derivedHold(snapshot);
    Node.Status status = node.status();
    boolean missing =
        status.holdUntil().isBefore(until)
            && status.holdUntil().isBefore(status.since().plus(GRACE));
    return missing
            && now.isBefore(until)
            && wentTogether(snapshot, node)
            && snapshot.featureLevel() >= FeatureLevel.SAFE_FAILOVER
        ? Optional.of(node.withStatus(status.withHoldUntil(until)))
        : Optional.empty();
  }

  /** Returns the end of the hold, as computed from the nodes that are Down now. */
  static Instant derivedHold(Snapshot snapshot) {
    Instant last = snapshot.massDownAt();
    return last.equals(Instant.MIN) ? last : last.plus(GRACE);
  }

  /**
   * Whether the node has a stored mass-failure hold. A shorter hold only awaits other nodes'
   * timeouts.
   */
  private static boolean hasStoredHold(Node node) {
    return node.status().holdUntil().isAfter(node.status().since().plus(MassDown.WINDOW));
  }

  private static boolean wentTogether(Snapshot snapshot, Node node) {
    Instant since = node.status().since();
    return since.isBefore(derivedHold(snapshot))
        && !since.isBefore(snapshot.massDownAt().minus(MassDown.WINDOW));
  }
}
