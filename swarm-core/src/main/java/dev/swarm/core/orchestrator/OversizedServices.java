package dev.swarm.core.orchestrator;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Keeps a stored service within the {@link TaskLimit}, which it can exceed after an upgrade, a
 * restore or an adoption. Tasks that have a node stay.
 */
final class OversizedServices {
  /** No event wakes a service when another service or a manager makes room. */
  static final Duration RETRY = Duration.ofSeconds(30);

  private OversizedServices() {}

  /** Returns how many of the wanted slots the service may fill. */
  static int allowedSlots(Snapshot snapshot, int wanted, Instant now, Plan.Builder plan) {
    int allowed = TaskLimit.slotsPerService(snapshot);
    if (wanted > allowed) {
      plan.wakeAt(now.plus(RETRY));
    }
    return Math.min(wanted, allowed);
  }

  /** Plans the removal of pending tasks beyond the limit. Needs little memory, unlike a sort. */
  static void removePending(Snapshot snapshot, Service service, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    if (tasks.unscheduled().isEmpty()) {
      return;
    }
    int allowed = TaskLimit.slotsPerService(snapshot);
    for (int number = tasks.numbers().last(); number > allowed && !plan.isFull(); number--) {
      Slot slot = new Slot.Replica(number);
      List<Task> inSlot = snapshot.tasksIn(service.id(), slot);
      if (inSlot.size() == 1 && inSlot.getFirst().isUnscheduled() && !service.isCanary(slot)) {
        TaskRemovalPlanner.add(snapshot, inSlot.getFirst(), new Cause.ScaledDown(allowed), plan);
      }
    }
  }
}
