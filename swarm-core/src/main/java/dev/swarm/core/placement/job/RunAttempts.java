package dev.swarm.core.placement.job;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import java.util.List;

/**
 * Summarizes the tasks of a scheduled job's run, because later runs push them out of the history.
 */
public final class RunAttempts {
  private static final int RETRIED_MAX = 10;

  private RunAttempts() {}

  /** Returns a running run with its attempts so far, and any other run unchanged. */
  public static JobRun addTo(JobRun run, Snapshot snapshot, Service job) {
    if (run.getState() != JobRun.State.RUNNING) {
      return run;
    }
    JobRun.Builder result = run.toBuilder();
    for (Slot slot : snapshot.tasksOf(job.id()).slots().keys().stream().sorted().toList()) {
      List<Task> tasks =
          snapshot.tasksIn(job.id(), slot).stream()
              .filter(task -> task.isDispatched() && !task.isHeld())
              .filter(task -> task.template().jobIteration().equals(job.template().jobIteration()))
              .toList();
      if (tasks.isEmpty()) {
        continue;
      }
      // The history limit may have removed failed tasks.
      int attempts = Math.max(tasks.size(), tasks.getLast().attempt().failures() + 1);
      result.setAttempts(result.getAttempts() + attempts);
      Task counted =
          tasks.stream()
              .filter(task -> task.isRunnable() && task.state() == TaskState.COMPLETE)
              .findFirst()
              .orElseGet(() -> SlotAttempts.withoutAbandoned(tasks).getLast());
      tasks.stream()
          .filter(task -> !task.id().equals(counted.id()))
          .limit(RETRIED_MAX - result.getRetriedCount())
          .forEach(task -> result.addRetried(describe(snapshot, task)));
    }
    return result.build();
  }

  private static String describe(Snapshot snapshot, Task task) {
    String unfinished =
        snapshot.down().contains(task.node()) ? "node down" : "ran beside another attempt";
    return "task %s on node %s: %s"
        .formatted(
            task.id(),
            snapshot.nodeName(task.node()),
            task.isRunnable() ? unfinished : task.attempt().cause().words(snapshot::nodeName));
  }
}
