package dev.swarm.core.orchestration;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.List;

/**
 * Keeps the HTTPS proxy's recent tasks beyond the history limit. They hold the access logs of all
 * sites, which a few changes to one site would otherwise delete.
 */
final class AccessLogHistory {
  private static final Duration KEPT_FOR = Duration.ofDays(1);
  private static final int TASKS_MAX = 50;

  private AccessLogHistory() {}

  /** {@code tasks} are those of the task's node, the oldest first. */
  static boolean keeps(Task task, List<Task> tasks) {
    TaskSpec spec = task.template().spec();
    // The proxy gets a log driver with the first access log.
    return spec.hasLogDriver()
        && ProxyDrain.appliesTo(task.template().service(), spec)
        && task.attempt().hasRun()
        && tasks.size() - tasks.indexOf(task) <= TASKS_MAX
        && task.meta().updatedAt().plus(KEPT_FOR).toEpochMilli()
            > tasks.getLast().meta().createdAtMillis();
  }

  /**
   * The leader cuts a drain short by marking the task for removal, which must not delete its log.
   */
  static boolean keepsAfterShortDrain(Snapshot snapshot, Task task, List<Task> tasks) {
    return task.state().isTerminal()
        && snapshot.nodes().contains(task.node())
        && keeps(task, tasks);
  }
}
