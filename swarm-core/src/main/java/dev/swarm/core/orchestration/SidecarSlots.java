package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Makes the slots and tasks of a sidecar follow those of its owner. */
final class SidecarSlots {
  private SidecarSlots() {}

  /** Adds and removes the replicas of a replicated sidecar. */
  static void fill(Snapshot snapshot, Service sidecar, Plan.Builder plan) {
    Set<Slot> wanted = Sidecars.wantedSlots(snapshot, sidecar);
    ServiceTasks tasks = snapshot.tasksOf(sidecar.id());
    Cause scaledDown = new Cause.ScaledDown(wanted.size());
    tasks.slots().keys().stream()
        .filter(slot -> !wanted.contains(slot))
        .sorted()
        .forEach(slot -> ServiceReconciler.retire(snapshot, sidecar, slot, scaledDown, plan));
    wanted.stream()
        .filter(slot -> !tasks.runnable().contains(slot))
        .filter(slot -> !SlotReconciler.isFinished(snapshot, sidecar, slot))
        .forEach(slot -> ServiceReconciler.create(snapshot, sidecar, slot, plan));
  }

  /** Whether an assigned task of a sidecar still has the owner's task that it belongs with. */
  static boolean keepsOwner(Snapshot snapshot, Task task) {
    Task joined = Sidecars.joinedTask(snapshot, task).orElse(null);
    Service owner = Sidecars.owner(snapshot, task.template().service()).orElse(null);
    if (joined == null || owner == null || !owner.id().equals(joined.serviceId())) {
      return false;
    }
    // An additional replica leaves once the owner has a replica with the same number.
    return joined.slot().equals(task.slot())
        || task.template().jobIteration().isPresent()
        || !snapshot.tasksOf(owner.id()).runnable().contains(task.slot());
  }

  /** Whether a global sidecar's owner has a task on the node. True for any other service. */
  static boolean hasOwnerOn(Snapshot snapshot, Service service, NodeId node) {
    return !Sidecars.isSidecar(service)
        || Sidecars.owner(snapshot, service)
            .filter(
                owner -> snapshot.tasksOf(owner.id()).runnable().contains(new Slot.OnNode(node)))
            .isPresent();
  }

  /**
   * Returns a second task for a slot whose owner has started a second one, in a start-first update
   * or as a stand-in. Each task of the owner gets one attempt while the older task stays.
   *
   * @param staying the slot's tasks that keep running
   */
  static Optional<Command> secondTask(
      Snapshot snapshot, Service sidecar, Slot slot, List<Task> staying) {
    if (!Sidecars.isSidecar(sidecar) || !Sidecars.mayOverlap(sidecar) || staying.size() != 1) {
      return Optional.empty();
    }
    Task joined = Sidecars.joinedTask(snapshot, staying.getFirst()).orElse(null);
    Task next =
        Sidecars.owner(snapshot, sidecar)
            .flatMap(owner -> Sidecars.taskToJoin(snapshot, owner, slot))
            .orElse(null);
    if (joined == null
        || next == null
        || next.isHeld()
        || staying.getFirst().isHeld()
        || !next.serviceId().equals(joined.serviceId())
        || !next.slot().equals(joined.slot())
        || snapshot.tasksIn(sidecar.id(), slot).stream()
            .anyMatch(task -> task.attempt().ownerTask().equals(next.id()))) {
      return Optional.empty();
    }
    NodeId node = slot instanceof Slot.OnNode(NodeId id) ? id : NodeId.NONE;
    return Optional.of(
        new Command.Create(sidecar.id(), slot, node, TaskState.RUNNING, Cause.Plain.FOLLOWS_OWNER));
  }
}
