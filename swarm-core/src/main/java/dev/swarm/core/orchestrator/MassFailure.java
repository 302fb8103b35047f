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
 * Delays rescheduling when many nodes fail together, since the likely cause is the network or this
 * manager. Each Down node stores when the delay ends, so it still applies when other nodes return.
 */
public final class MassFailure {
  /** How long rescheduling waits after the last node of a mass failure went Down. */
  static final Duration GRACE = Duration.ofSeconds(30);

  private MassFailure() {}

  /** Returns until when a mass failure delays rescheduling, or {@link Instant#MIN}. */
  public static Instant heldUntil(Snapshot snapshot) {
    return snapshot.down().stream()
        .flatMap(id -> snapshot.nodes().find(id).stream())
        .filter(MassFailure::hasStoredHold)
        .map(node -> heldUntil(snapshot, node))
        .max(Comparator.naturalOrder())
        .orElseGet(() -> derivedHold(snapshot));
  }

  /** Returns the time before which a Down node's tasks are not rescheduled. */
  static Instant heldUntil(Snapshot snapshot, Node node) {
    Instant derived = derivedHold(snapshot);
    Instant stored = node.status().holdUntil();
    return derived.isAfter(stored) ? derived : stored;
  }

  static boolean includes(Snapshot snapshot, Node node) {
    return hasStoredHold(node) || wentTogether(snapshot, node);
  }

  /**
   * Returns the node with the end of its mass-failure rescheduling delay recorded; empty if no
   * update is needed.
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

  /** Computes until when a mass failure delays rescheduling, from the nodes that are Down now. */
  static Instant derivedHold(Snapshot snapshot) {
    Instant last = snapshot.massDownAt();
    return last.equals(Instant.MIN) ? last : last.plus(GRACE);
  }

  /** Whether the node's stored rescheduling delay is long enough to stem from a mass failure. */
  private static boolean hasStoredHold(Node node) {
    return node.status().holdUntil().isAfter(node.status().since().plus(MassDown.WINDOW));
  }

  private static boolean wentTogether(Snapshot snapshot, Node node) {
    Instant since = node.status().since();
    return since.isBefore(derivedHold(snapshot))
        && !since.isBefore(snapshot.massDownAt().minus(MassDown.WINDOW));
  }
}
