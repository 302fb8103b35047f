package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a stored service within the {@link TaskLimit}, which it can exceed after an upgrade, a
 * restore or an adoption. Tasks that have a node stay.
 */
final class OversizedServices {
  private OversizedServices() {}

  /** Whether the change may let a service fill another number of slots. */
  static boolean areConcernedBy(Snapshot now, Delta delta) {
    long resized = 0;
    for (Changed<Service> changed : delta.services()) {
      resized += Math.abs(demand(now, changed.before()) - demand(now, changed.after()));
    }
    List<TaskLimit> limits = new ArrayList<>();
    if (resized > 0) {
      TaskLimit.of(now).ifPresent(limits::add);
    }
    for (Changed<Node> changed : delta.nodes()) {
      Optional<TaskLimit> before = limitSetBy(changed.before());
      Optional<TaskLimit> after = limitSetBy(changed.after());
      if (!before.map(TaskLimit::tasks).equals(after.map(TaskLimit::tasks))) {
        before.ifPresent(limits::add);
        after.ifPresent(limits::add);
      }
    }
    if (limits.isEmpty()) {
      return false;
    }
    long most = TaskLimit.demand(now) + resized;
    return limits.stream().anyMatch(limit -> most > limit.tasks());
  }

  private static int demand(Snapshot now, Optional<Service> service) {
    return service.map(found -> TaskLimit.demand(now, found.mode())).orElse(0);
  }

  private static Optional<TaskLimit> limitSetBy(Optional<Node> node) {
    return node.filter(found -> found.role() == NodeRole.MANAGER).flatMap(TaskLimit::ofManager);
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
