package dev.swarm.core.orchestration;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.MassDown;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Delays rescheduling when many nodes fail together, since the likely cause is the network or this
 * manager. The end of the delay is stored in each failed node's status, so a node keeps its delay
 * even if the other nodes recover.
 */
public final class MassFailure {
  /** How long rescheduling waits after the last node of a mass failure went Down. */
  static final Duration GRACE = Duration.ofSeconds(30);

  private MassFailure() {}

  /**
   * Returns when the rescheduling delay after many nodes failed together ends, or {@link
   * Instant#MIN} if there is no such delay.
   */
  public static Instant heldUntil(Snapshot snapshot) {
    return snapshot.down().stream()
        .flatMap(id -> snapshot.nodes().find(id).stream())
        .filter(MassFailure::hasStoredHold)
        .map(node -> heldUntil(snapshot, node))
        .max(Comparator.naturalOrder())
        .orElseGet(() -> derivedHold(snapshot));
  }

  /**
   * Returns when the mass-failure delay ends for a Down node's tasks: the later of the time stored
   * in the node and the time computed from the nodes that are Down now.
   */
  static Instant heldUntil(Snapshot snapshot, Node node) {
    Instant derived = derivedHold(snapshot);
    Instant stored = node.status().holdUntil();
    return derived.isAfter(stored) ? derived : stored;
  }

  static boolean includes(Snapshot snapshot, Node node) {
    return hasStoredHold(node) || failedTogether(snapshot, node);
  }

  /**
   * If the node went Down together with many others, returns a copy that stores when its tasks may
   * be rescheduled. Empty if nothing needs storing.
   */
  static Optional<Node> withStoredHold(Snapshot snapshot, Node node, Instant now) {
    Instant until = derivedHold(snapshot);
    Node.Status status = node.status();
    boolean missing =
        status.holdUntil().isBefore(until)
            && status.holdUntil().isBefore(status.since().plus(GRACE));
    return missing && now.isBefore(until) && failedTogether(snapshot, node)
        ? Optional.of(node.withStatus(status.withHoldUntil(until)))
        : Optional.empty();
  }

  /** Computes until when a mass failure delays rescheduling, from the nodes that are Down now. */
  static Instant derivedHold(Snapshot snapshot) {
    Instant last = snapshot.massDownAt();
    return last.equals(Instant.MIN) ? last : last.plus(GRACE);
  }

  /**
   * Whether the node's stored rescheduling delay indicates a mass failure, by exceeding {@link
   * MassDown#WINDOW}.
   */
  private static boolean hasStoredHold(Node node) {
    return node.status().holdUntil().isAfter(node.status().since().plus(MassDown.WINDOW));
  }

  private static boolean failedTogether(Snapshot snapshot, Node node) {
    Instant since = node.status().since();
    return since.isBefore(derivedHold(snapshot))
        && !since.isBefore(snapshot.massDownAt().minus(MassDown.WINDOW));
  }
}
