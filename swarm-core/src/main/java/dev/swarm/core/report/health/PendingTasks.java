package dev.swarm.core.report.health;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tasks of one service that are pending for the same reason.
 *
 * @param reason the scheduler's explanation; empty until it has tried to place them
 * @param since when the oldest task was created
 */
public record PendingTasks(String service, String reason, long count, Instant since) {

  /** Returns all pending tasks, grouped and sorted by service and reason. */
  public static List<PendingTasks> of(Snapshot state) {
    return state.waiting().keys().stream()
        .flatMap(service -> of(state, service).stream())
        .sorted(Comparator.comparing(PendingTasks::service).thenComparing(PendingTasks::reason))
        .toList();
  }

  private static List<PendingTasks> of(Snapshot state, ServiceId service) {
    String name = state.services().find(service).map(one -> one.name()).orElse(service.value());
    Map<String, PendingTasks> byReason = new TreeMap<>();
    for (var id : state.tasksOf(service).unscheduled().keys()) {
      Task task = state.tasks().get(id);
      if (task != null) {
        byReason.merge(task.status().err(), one(name, task), PendingTasks::and);
      }
    }
    return List.copyOf(byReason.values());
  }

  private static PendingTasks one(String service, Task task) {
    return new PendingTasks(service, task.status().err(), 1, task.meta().createdAt());
  }

  private PendingTasks and(PendingTasks more) {
    Instant first = since.isBefore(more.since) ? since : more.since;
    return new PendingTasks(service, reason, count + more.count, first);
  }
}
