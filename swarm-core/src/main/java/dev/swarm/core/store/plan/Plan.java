package dev.swarm.core.store.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of reconciling one object: the commands to run, and when to reconcile again.
 *
 * @param commands to carry out, in order
 * @param wakeAt when to reconcile again even if nothing changes; {@link Instant#MAX} for never
 * @param more whether work may remain, so that the object must be requeued immediately
 * @param deadline like {@code wakeAt}, but without a timer that only refreshes messages
 */
public record Plan(List<Command> commands, Instant wakeAt, boolean more, Instant deadline) {
  public static final Plan NOTHING = new Plan(List.of(), Instant.MAX, false);

  /**
   * A soft limit on the commands per plan, which keeps control loop iterations and Raft entries
   * small. The scheduler's assignments have their own, higher limit.
   */
  public static final int COMMANDS_MAX = 5_000;

  public Plan(List<Command> commands, Instant wakeAt, boolean more) {
    this(commands, wakeAt, more, wakeAt);
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Accumulates the commands and the wake-up time of a plan. */
  public static final class Builder {
    private final List<Command> commands = new ArrayList<>();
    private Instant wakeAt = Instant.MAX;
    private Instant deadline = Instant.MAX;
    private boolean more;

    public Builder add(Command command) {
      commands.add(command);
      return this;
    }

    /**
     * Whether the plan has reached {@link Plan#COMMANDS_MAX} commands. A caller that then omits
     * commands must call {@link #more}, so that the object is reconciled again.
     */
    public boolean isFull() {
      return commands.size() >= COMMANDS_MAX;
    }

    public Builder more() {
      more = true;
      return this;
    }

    /** Requests another reconciliation at {@code at}. The earliest requested time wins. */
    public Builder wakeAt(Instant at) {
      if (at.isBefore(deadline)) {
        deadline = at;
      }
      return refreshAt(at);
    }

    /** Like {@link #wakeAt}, for a reconciliation that can only bring messages up to date. */
    public Builder refreshAt(Instant at) {
      if (at.isBefore(wakeAt)) {
        wakeAt = at;
      }
      return this;
    }

    public boolean isEmpty() {
      return commands.isEmpty();
    }

    public Plan build() {
      return new Plan(List.copyOf(commands), wakeAt, more, deadline);
    }
  }
}
