package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.List;

/** Finds the newest task in each slot of a service. */
final class NewestTasks {
  private NewestTasks() {}

  static List<Task> of(Snapshot state, Service service) {
    List<Task> newest = new ArrayList<>();
    for (Slot slot : state.tasksOf(service.id()).slots().keys()) {
      List<Task> tasks = state.tasksIn(service.id(), slot);
      if (!tasks.isEmpty()) {
        newest.add(tasks.getLast());
      }
    }
    return newest;
  }

  /** Returns only those of a job's last run. */
  static List<Task> ofRun(Snapshot state, Service job) {
    return of(state, job).stream()
        .filter(task -> task.template().jobIteration().equals(job.template().jobIteration()))
        .toList();
  }
}
