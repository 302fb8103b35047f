package dev.swarm.core.orchestration;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Deployment;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A project's new task that writes no data, and is not ready in the usual time. It must not keep
 * its update open for ever, because nothing restarts the old task meanwhile.
 *
 * @param deadline when the task counts as failed
 */
record UnreadyTask(Task task, Instant deadline) {
  /** Lets a wait fail first, because only the starting task shows the cause. */
  private static final Duration AFTER_WAITS = Duration.ofSeconds(10);

  /** Returns the service's task that has waited longest. */
  static Optional<UnreadyTask> first(Snapshot snapshot, Service service) {
    if (!ProjectLabels.isProject(service.spec().getAnnotations())
        || SlowStart.blocksRollback(service.spec().getAnnotations(), service.spec().getTask())) {
      return Optional.empty();
    }
    return snapshot.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
        .filter(task -> isUnready(task) && service.template().isCurrent(task))
        .min(Comparator.comparing((Task task) -> task.meta().updatedAt()).thenComparing(Task::id))
        .map(task -> new UnreadyTask(task, endOfWaits(snapshot, service, task).plus(AFTER_WAITS)));
  }

  private static boolean isUnready(Task task) {
    return task.state() == TaskState.STARTING
        && task.isRunnable()
        && (TaskReason.of(task) == TaskReason.Plain.AWAITS_PORT
            || HealthCheckError.isIn(task.status().err()));
  }

  /** A deploy with a longer timeout extends the usual wait. */
  private static Instant endOfWaits(Snapshot snapshot, Service service, Task task) {
    Instant usual = task.meta().updatedAt().plus(SlowStart.DEFAULT_WAIT);
    Deployment deploy =
        snapshot
            .table(StoredKinds.DEPLOYS)
            .find(StackLabel.of(service.spec().getAnnotations()))
            .map(Deploy::deployment)
            .orElse(Deployment.getDefaultInstance());
    Instant timeout =
        Durations.toJava(deploy.getTimedFrom()).plus(Durations.toJava(deploy.getTimeout()));
    return timeout.isAfter(usual) ? timeout : usual;
  }
}
