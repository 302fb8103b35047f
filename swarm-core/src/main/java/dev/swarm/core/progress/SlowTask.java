package dev.swarm.core.progress;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.wire.SlowStartFallback;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A starting task that is not ready in the usual time, and that its node does not stop for that.
 *
 * @param deadline when a wait without a timeout gives up
 */
record SlowTask(Task task, Instant deadline) {
  /** Returns the slow task with the earliest deadline. */
  static Optional<SlowTask> first(ServiceObservation seen, Stream<Task> tasks) {
    return tasks
        .filter(task -> task.state() == TaskState.STARTING && task.isRunnable())
        .flatMap(task -> of(seen, task).stream())
        .min(Comparator.comparing(SlowTask::deadline));
  }

  private static Optional<SlowTask> of(ServiceObservation seen, Task task) {
    // A node reports only the first failure, so that is the task's last change.
    Instant deadline = task.meta().updatedAt().plus(SlowStart.DEFAULT_WAIT);
    if (isReported(task)) {
      return Optional.of(new SlowTask(task, deadline));
    }
    TaskSpec spec = task.template().spec();
    var startPeriod = Durations.toJava(spec.getContainer().getHealthcheck().getStartPeriod());
    return seen.nodes()
        .apply(task.node())
        .filter(node -> SlowStartFallback.applies(task.template().service(), spec, node))
        .map(_ -> new SlowTask(task, deadline.plus(startPeriod)));
  }

  boolean awaitsPort() {
    return TaskReason.of(task) == TaskReason.Plain.AWAITS_PORT;
  }

  /** Whether the node has reported why the task is not ready. */
  boolean isReported() {
    return isReported(task);
  }

  /** A task that waits for its data has not begun to run. */
  private static boolean isReported(Task task) {
    TaskReason reason = TaskReason.of(task);
    return ProjectLabels.isProject(task.template().service())
        && !task.status().err().isEmpty()
        && !(reason instanceof TaskReason.AwaitsMount)
        && !(reason instanceof TaskReason.AwaitsFileSystem);
  }
}
