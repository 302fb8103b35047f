package dev.swarm.core.health;

import dev.swarm.core.model.TaskReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reports tasks that the scheduler has not placed, with the reason and a remedy. */
final class PendingTaskHealthRules {
  /** The scheduler normally places a task, or gives a reason, within this time. */
  private static final Duration PLACED_WITHIN = Duration.ofSeconds(10);

  private PendingTaskHealthRules() {}

  static void judge(PendingTasks tasks, Instant now, List<String> problems) {
    if (tasks.reason().isEmpty()
        && Duration.between(tasks.since(), now).compareTo(PLACED_WITHIN) < 0) {
      return;
    }
    String pending =
        "service %s: %d task%s pending: %s"
            .formatted(
                tasks.service(),
                tasks.count(),
                tasks.count() == 1 ? " is" : "s are",
                tasks.reason().isEmpty() ? "not scheduled yet" : tasks.reason());
    if (TaskReason.of(tasks.reason()) == TaskReason.Plain.AWAITS_VOLUME) {
      problems.add(pending); // the reason has its own remedy
      return;
    }
    problems.add(
        "%s. %s, or reduce the service's requirements with 'swarm service update'"
            .formatted(
                pending,
                TaskReason.of(tasks.reason()) == TaskReason.Plain.NO_ADDRESS
                    ? "Move the service to a network with a larger --subnet"
                    : "Add a suitable node"));
  }
}
