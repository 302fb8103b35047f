package dev.swarm.core.orchestrator;

import dev.swarm.core.store.MassDown;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;

/**
 * The brake on rescheduling. When many nodes vanish at once the likelier cause is the network or
 * this manager, and moving all their tasks would do more harm than waiting.
 */
public final class MassFailure {
  /** How long their tasks stay, counted from the last of them. */
  static final Duration GRACE = Duration.ofSeconds(30);

  private MassFailure() {}

  /**
   * Until when tasks of down nodes stay where they are; {@link Instant#MIN} when nothing is held.
   */
  public static Instant heldUntil(Snapshot snapshot) {
    Instant last = snapshot.massDownAt();
    return last.equals(Instant.MIN) ? last : last.plus(GRACE);
  }

  /**
   * Whether a node that went down at {@code since} is one of those whose tasks were held.
   *
   * @param heldUntil see {@link #heldUntil}
   */
  static boolean wentTogether(Instant heldUntil, Instant since) {
    return since.isBefore(heldUntil)
        && !since.isBefore(heldUntil.minus(GRACE).minus(MassDown.WINDOW));
  }
}
