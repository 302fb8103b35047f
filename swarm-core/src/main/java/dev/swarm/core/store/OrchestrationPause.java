package dev.swarm.core.store;

import java.util.Optional;

/** The reason why orchestration is {@link Snapshot#holdsStill paused}. */
public enum OrchestrationPause {
  RESTORE("a restore: run 'swarm restore --finish' first"),
  ADOPTION("the adoption until the nodes have reconnected: see 'swarm adopt --status'");

  /** An object version needs more than this many bits only if the swarm was restored. */
  public static final int GENERATION_BITS = 40;

  private final String causeAndRemedy;

  OrchestrationPause(String causeAndRemedy) {
    this.causeAndRemedy = causeAndRemedy;
  }

  /** Returns empty if orchestration runs. A cluster that was never restored was adopted. */
  public static Optional<OrchestrationPause> of(Snapshot snapshot) {
    return snapshot.holdsStill()
        ? Optional.of(snapshot.index() >>> GENERATION_BITS == 0 ? ADOPTION : RESTORE)
        : Optional.empty();
  }

  public static boolean isAdoption(Snapshot snapshot) {
    return of(snapshot).equals(Optional.of(ADOPTION));
  }

  /** Returns the error message for an operation, such as "drain a node", that must wait. */
  public String refusal(String operation) {
    return "cannot %s while orchestration is paused after %s".formatted(operation, causeAndRemedy);
  }
}
