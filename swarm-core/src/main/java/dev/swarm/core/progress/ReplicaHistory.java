package dev.swarm.core.progress;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.v1.ServiceProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The tasks of one replica that have the service's current spec.
 *
 * @param task the task that stands for the replica
 * @param lastFailure the newest failed task, if it has not been replaced by a running one
 * @param failures how often the replica has failed since the awaited change
 * @param crashes those of the failures that were not a restart of the application's copy
 * @param ended whether the replica has exited and is not restarted
 * @param crashedAfter the longest run of the tasks that have just failed in a row, unless it was a
 *     healthy one
 */
record ReplicaHistory(
    Task task,
    boolean running,
    Optional<Task> lastFailure,
    int failures,
    int crashes,
    boolean ended,
    Duration crashedAfter) {
  /**
   * Summarizes a replica.
   *
   * @param tasks not empty, oldest first
   * @param since the service's version before the awaited change
   */
  static ReplicaHistory of(ServiceObservation seen, List<Task> tasks, long since) {
    List<Task> attempts = SlotAttempts.withoutAbandoned(tasks);
    Task task =
        attempts.stream()
            .filter(each -> !each.state().isTerminal())
            .min(
                Comparator.comparing(seen::isStranded)
                    .thenComparing(Task::desired)
                    .thenComparing(Task::state))
            .orElseGet(attempts::getLast);
    boolean ended = isFinal(seen.service(), task);
    List<Task> failed =
        ended || task.state() == TaskState.RUNNING || task.state() == TaskState.COMPLETE
            ? List.of()
            : tasks.stream()
                .filter(each -> ServiceObservation.hasFailed(each) && isAfter(each, since))
                .toList();
    // The task history may be shorter than the series of failures.
    int recorded =
        !failed.isEmpty() && task.template().specVersion() > since ? task.attempt().failures() : 0;
    int failures = Math.max(failed.size(), recorded);
    return new ReplicaHistory(
        task,
        task.state() == TaskState.RUNNING && task.isRunnable() && !seen.isStranded(task),
        failed.isEmpty() ? Optional.empty() : Optional.of(failed.getLast()),
        failures,
        crashes(failed, failures),
        ended,
        crashedAfter(task, tasks));
  }

  /** If a restart of the copy was the last failure, it also stands for those beyond the history. */
  private static int crashes(List<Task> failed, int failures) {
    int restarts = (int) failed.stream().filter(UpdateRules::endedWithItsCopy).count();
    boolean lastWasRestart = restarts > 0 && UpdateRules.endedWithItsCopy(failed.getLast());
    return (lastWasRestart ? failed.size() : failures) - restarts;
  }

  private static Duration crashedAfter(Task task, List<Task> tasks) {
    return tasks.reversed().stream()
        .filter(ServiceObservation::hasFailed)
        .limit(task.attempt().failures())
        .map(failed -> failed.attempt().ranFor())
        .filter(ran -> ran.compareTo(RestartDelay.healthyAfter(task)) < 0)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /**
   * Returns when a running replica has shown that it no longer crashes: its task has outlived the
   * failed ones by the monitor period, or is healthy by the restart policy.
   */
  Instant recoveredAt(Duration monitor) {
    if (task.attempt().failures() == 0) {
      return Instant.MIN;
    }
    return task.runningSince()
        .plus(
            Collections.min(List.of(crashedAfter.plus(monitor), RestartDelay.healthyAfter(task))));
  }

  static boolean isAfter(Task task, long since) {
    return since == 0 || task.meta().version() > since;
  }

  /** The orchestrator marks an exited task for shutdown together with creating its replacement. */
  private static boolean isFinal(Service service, Task last) {
    boolean completed = last.state() == TaskState.COMPLETE;
    RestartPolicy policy = service.template().policy().restart();
    return (completed && service.mode().isJob())
        || (ServiceObservation.hasExited(last)
            && !last.isRunnable()
            && (policy.maxAttempts() > 0
                || TaskReason.of(last) == TaskReason.Plain.OUTCOME_UNKNOWN
                || !policy.shouldRestart(completed, List.of(), last.endedAt())));
  }

  boolean isCompleted() {
    return ended && task.state() == TaskState.COMPLETE;
  }

  /** Whether the replica waits for its restart after a successful run, as a periodic task does. */
  boolean isBetweenRuns() {
    return task.isHeld() && task.attempt().cause() == Cause.Plain.COMPLETED;
  }

  boolean hasFailedPermanently() {
    return ended && !isCompleted();
  }

  boolean hasStarted() {
    return running || isCompleted() || (task.state() == TaskState.STARTING && task.isRunnable());
  }

  /** A task that waits for its restart delay reports the delay. The failure says more. */
  Task explanation() {
    return task.status().err().isEmpty() || task.state().isBefore(TaskState.PENDING)
        ? lastFailure.orElse(task)
        : task;
  }

  ServiceProgress.Replica toWire(ServiceObservation seen, String label) {
    Task explanation = explanation();
    return ServiceProgress.Replica.newBuilder()
        .setLabel(label)
        .setState(ToWire.state(task.state()))
        .setStopping(!task.isRunnable())
        .setError(
            explanation.status().err().isEmpty() && seen.isStranded(task)
                ? seen.whyStranded(task)
                : explanation.maskedError())
        .setFailures(explanation == task ? 0 : failures)
        .build();
  }
}
