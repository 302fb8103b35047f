package dev.swarm.worker.agent.task;

import com.google.protobuf.Timestamp;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.worker.engine.Dependencies;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether and when a node that cannot reach any manager restarts a task locally. Uses the
 * same restart policy and backoff as the managers. Has no side effects.
 */
final class LocalRestartPolicy {
  private LocalRestartPolicy() {}

  /**
   * Returns the delay before the restart, or empty if the task must not be restarted.
   *
   * @param completed whether the task exited successfully
   * @param restarts the times of earlier local restarts, oldest first
   * @param known the secrets and configs in memory; they are never stored on disk
   */
  static Optional<Duration> wait(
      Task task, boolean completed, List<Instant> restarts, Instant endedAt, Dependencies known) {
    if (task.hasInstance() && restarts.size() + 1 >= TaskInstance.TOKENS_PER_TASK) {
      return Optional.empty();
    }
    RestartPolicy policy = RestartPolicy.parse(task.getSpec());
    if (!policy.shouldRestart(completed, restarts, endedAt) || !hasAll(task, known)) {
      return Optional.empty();
    }
    int failures = completed ? 0 : failuresInARow(restarts, endedAt);
    return Optional.of(RestartDelay.wait(policy, failures, new TaskId(task.getId())));
  }

  /** Counts a task's consecutive failures since it last ran for {@link RestartDelay#HEALTHY}. */
  private static int failuresInARow(List<Instant> restarts, Instant endedAt) {
    int failures = 1;
    Instant end = endedAt;
    for (Instant began : restarts.reversed()) {
      if (Duration.between(began, end).compareTo(RestartDelay.HEALTHY) >= 0) {
        break;
      }
      failures++;
      end = began;
    }
    return failures;
  }

  private static boolean hasAll(Task task, Dependencies known) {

    return TaskFiles.secrets(task.getSpec()).stream()
            .allMatch(secret -> known.secret(secret.getSecretId(), task.getId()).isPresent())
        && task.getClusterVolumesList().stream()
            .flatMap(volume -> volume.getSecretsList().stream())
            .allMatch(secret -> known.secret(secret.getSecret(), task.getId()).isPresent())
        && TaskFiles.configs(task.getSpec()).stream()
            .allMatch(config -> known.config(config.getConfigId()).isPresent());
  }

  /** Returns the task with the fencing token of its local restart number {@code restart}. */
  static Task withToken(Task task, int restart) {
    if (!task.hasInstance()) {
      return task;
    }
    Task.Builder next = task.toBuilder();
    next.getInstanceBuilder().setFencingToken(task.getInstance().getFencingToken() + restart);
    return next.build();
  }

  static Instant at(Timestamp stored) {
    return Instant.ofEpochSecond(stored.getSeconds(), stored.getNanos());
  }

  static Timestamp stored(Instant at) {
    return Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano()).build();
  }
}
