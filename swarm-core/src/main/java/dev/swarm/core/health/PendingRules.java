package dev.swarm.core.health;

import dev.swarm.core.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** When tasks that wait for a node are a problem. */
final class PendingRules {
  /** Without a reason by then, nobody looked. */
  private static final Duration PLACED_WITHIN = Duration.ofSeconds(10);

  private PendingRules() {}

  static void judge(PendingTasks tasks, Instant now, List<String> problems) {
    if (tasks.reason().isEmpty()
        && Duration.between(tasks.since(), now).compareTo(PLACED_WITHIN) < 0) {
      return;
    }
    problems.add(
        "service %s: %d task%s: %s. %s, or ask for less ('swarm service update')"
            .formatted(
                tasks.service(),
                tasks.count(),
                tasks.count() == 1 ? " waits" : "s wait",
                tasks.reason().isEmpty() ? "no node was chosen yet" : tasks.reason(),
                tasks.reason().equals(TaskStatus.NO_ADDRESS)
                    ? "Move it to a network with a larger --subnet"
                    : "Make a node suitable or add one"));
  }
}
