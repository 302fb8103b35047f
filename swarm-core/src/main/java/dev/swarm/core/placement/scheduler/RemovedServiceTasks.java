package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TableIndex;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the at-most-one tasks that an embedded service's predecessor of the same name has left. A
 * workload whose mode changes gets a new service, and its two bodies must not overlap.
 */
final class RemovedServiceTasks {
  /** Includes the runnable tasks, because a removal marks them for shutdown only later. */
  private static final TableIndex<Task, String> FENCED_BY_SERVICE_NAME =
      TableIndex.byEach(task ->
          task.occupiesNode() && ReplacementPolicy.fence(task).isPresent()
              ? List.of(task.template().service().getName())
              : List.of());

  /** {@code until} is {@link Instant#MAX} while only the node's report can end the wait. */
  record Wait(Task task, Instant until) {}

  private RemovedServiceTasks() {}

  /** Returns the task that may run the longest, if any may still run. */
  static Optional<Wait> waitOf(Snapshot snapshot, Service service, Instant now) {
    if (!EmbeddedService.isEmbedded(service.spec())) {
      return Optional.empty();
    }
    return snapshot
        .tasks()
        .in(FENCED_BY_SERVICE_NAME, service.name())
        .filter(task -> !snapshot.services().contains(task.serviceId()))
        .map(task -> new Wait(task, stoppedBy(snapshot, task)))
        .filter(wait -> wait.until().isAfter(now))
        .max(Comparator.comparing(Wait::until).thenComparing(wait -> wait.task().id()));
  }

  private static Instant stoppedBy(Snapshot snapshot, Task task) {
    return snapshot
        .nodes()
        .find(task.node())
        .flatMap(node -> ReplacementPolicy.fencedUntil(task, node))
        .orElse(Instant.MIN);
  }
}
