package dev.swarm.core.model.spec;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The restart policy, which decides whether and when an ended task is replaced.
 *
 * @param maxAttempts replacements allowed within {@code window}; 0 means unlimited
 * @param window how far back attempts count; zero means forever
 */
public record RestartPolicy(Condition condition, Duration delay, int maxAttempts, Duration window) {
  /** The condition under which an ended task is replaced. */
  public enum Condition {
    NONE,
    ON_FAILURE,
    ANY
  }

  /** The policy of a spec that sets none. */
  public static final RestartPolicy DEFAULT =
      new RestartPolicy(Condition.ANY, Defaults.RESTART_DELAY, 0, Duration.ZERO);

  public static RestartPolicy parse(docker.swarmkit.v1.TaskSpec spec) {
    if (!spec.hasRestart()) {
      return DEFAULT;
    }
    docker.swarmkit.v1.RestartPolicy policy = spec.getRestart();
    Condition condition =
        switch (policy.getCondition()) {
          case NONE -> Condition.NONE;
          case ON_FAILURE -> Condition.ON_FAILURE;
          case ANY, UNRECOGNIZED -> Condition.ANY;
        };
    return new RestartPolicy(
        condition,
        policy.hasDelay() ? Durations.toJava(policy.getDelay()) : DEFAULT.delay,
        Counts.of(policy.getMaxAttempts()),
        Durations.toJava(policy.getWindow()));
  }

  /**
   * Whether an ended task gets a replacement.
   *
   * @param completed whether the task ended successfully
   * @param restarts the replica's earlier restarts under this spec version
   * @param endedAt when the task ended; the policy's restart window ends then, so the result does
   *     not depend on the current time
   */
  public boolean shouldRestart(boolean completed, List<Instant> restarts, Instant endedAt) {
    return switch (condition) {
      case NONE -> false;
      case ON_FAILURE -> !completed && attemptsLeft(restarts, endedAt);
      case ANY -> attemptsLeft(restarts, endedAt);
    };
  }

  private boolean attemptsLeft(List<Instant> restarts, Instant endedAt) {
    if (maxAttempts == 0) {
      return true;
    }
    if (window.isZero()) {
      return restarts.size() < maxAttempts;
    }
    Instant oldest = endedAt.minus(window);
    return restarts.stream().filter(at -> at.isAfter(oldest)).count() < maxAttempts;
  }
}
