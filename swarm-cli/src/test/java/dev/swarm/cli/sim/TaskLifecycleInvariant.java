package dev.swarm.cli.sim;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a task's state and desired state never move backward, that its node and slot never
 * change, and that a removed task never reappears.
 */
final class TaskLifecycleInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;
  private final Map<TaskId, Task> alive = new HashMap<>();
  private final Set<TaskId> gone = new HashSet<>();
  private final Map<Replica, Integer> created = new HashMap<>();

  private record Replica(ServiceId service, Slot slot) {}

  TaskLifecycleInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  void continueAfter(TaskLifecycleInvariant earlier) {
    created.putAll(earlier.created);
  }

  /** Includes the tasks that the managers have since removed. */
  int tasksEverInSlotOf(Task task) {
    return created.getOrDefault(new Replica(task.serviceId(), task.slot()), 0);
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    alive.keySet().removeIf(id -> !after.tasks().contains(id) && gone.add(id));
    for (Task task : after.tasks().values()) {
      if (gone.contains(task.id())) {
        simulation.reportViolation("task " + task.id() + " came back");
      }
      Task known = alive.put(task.id(), task);
      if (known == null) {
        created.merge(new Replica(task.serviceId(), task.slot()), 1, Integer::sum);
      } else if (known != task) {
        compare(known, task);
      }
    }
  }

  private void compare(Task known, Task task) {
    if (task.state().isBefore(known.state())) {
      simulation.reportViolation(
          "task %s went from %s to %s".formatted(task.id(), known.state(), task.state()));
    }
    if (task.desired().isBefore(known.desired())) {
      simulation.reportViolation(
          "task %s was desired %s, then %s".formatted(task.id(), known.desired(), task.desired()));
    }
    if (!known.node().isNone() && !known.node().equals(task.node())) {
      simulation.reportViolation(
          "task %s moved from %s to %s".formatted(task.id(), known.node(), task.node()));
    }
    if (!known.slot().equals(task.slot()) || !known.serviceId().equals(task.serviceId())) {
      simulation.reportViolation("task %s changed its slot".formatted(task.id()));
    }
  }
}
