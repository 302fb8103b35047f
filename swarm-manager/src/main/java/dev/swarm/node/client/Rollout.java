package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.core.spec.ServiceMode;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A handle for waiting until a created or updated service's tasks run or complete. Waiting
 * continues through leader changes. A timeout does not cancel the update.
 */
@PublicApi
public final class Rollout {
  private final RetryingManagerConnection retryingManagerConnection;
  private final Service service;

  Rollout(RetryingManagerConnection retryingManagerConnection, Service service) {
    this.retryingManagerConnection = retryingManagerConnection;
    this.service = service;
  }

  /** Returns the service's ID. */
  public String id() {
    return service.getId();
  }

  /** Returns the service as it was committed, with its allocated ports and virtual IPs. */
  public Service service() {
    return service;
  }

  /**
   * Waits until all of the service's tasks run its current spec and any rolling update has
   * completed, including the update's monitoring period. A global service needs at least one task;
   * nodes that are down do not count.
   *
   * @return the running tasks
   * @throws WaitTimeoutException if the timeout expires; the message gives the state and the last
   *     error of each task that is not running
   * @throws RolloutFailedException if the update is paused or rolled back, or a task fails and the
   *     restart policy is {@code NONE}
   * @throws NotFoundException if the service is removed
   * @throws IllegalStateException if the service is a job
   */
  public List<Task> awaitRunning(Duration timeout) {
    if (ServiceMode.parse(service.getSpec()).isJob()) {
      throw new IllegalStateException("service " + name() + " is a job: use awaitCompletion");
    }
    return await(timeout, "run");
  }

  /**
   * Waits until all tasks of a job's current run have succeeded.
   *
   * @return the completed tasks
   * @throws WaitTimeoutException if the timeout expires; the message gives the state and the last
   *     error of each task that has not completed
   * @throws RolloutFailedException if a task fails and the restart policy is {@code NONE}
   * @throws NotFoundException if the service is removed
   * @throws IllegalStateException if the service is not a job
   */
  public List<Task> awaitCompletion(Duration timeout) {
    if (!ServiceMode.parse(service.getSpec()).isJob()) {
      throw new IllegalStateException("service " + name() + " is not a job: use awaitRunning");
    }
    return await(timeout, "complete");
  }

  private List<Task> await(Duration timeout, String verb) {
    List<Task> converged = new ArrayList<>();
    ConditionPoller.until(
        retryingManagerConnection,
        timeout,
        "service " + name() + " to " + verb,
        poll -> {
          ServiceProgress progress = ServiceProgress.read(poll, id());
          Optional<String> failure = progress.failure(service.getSpec());
          if (failure.isPresent()) {
            throw new RolloutFailedException(
                "the rollout of service %s failed: %s".formatted(name(), failure.get()), null);
          }
          Optional<String> obstacle = progress.obstacle();
          if (obstacle.isEmpty()) {
            converged.addAll(progress.convergedTasks());
          }
          return obstacle;
        });
    return List.copyOf(converged);
  }

  private String name() {
    return service.getSpec().getAnnotations().getName();
  }
}
