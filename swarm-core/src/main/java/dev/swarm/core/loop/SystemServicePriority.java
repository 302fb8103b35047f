package dev.swarm.core.loop;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.orchestration.SlotReconciler;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives system services the first claim on a node's capacity, whatever the order of the work queue.
 * A plan that assigns other tasks is postponed while a system task can be created or placed.
 */
final class SystemServicePriority {
  private SystemServicePriority() {}

  /** Returns {@code plan}, or the commands that must come first and a request to plan again. */
  static Plan apply(Snapshot snapshot, Plan plan, Instant now) {
    if (snapshot.globals().isEmpty() || !assignsAny(plan)) {
      return plan;
    }
    List<ServiceId> system = new ArrayList<>();
    for (ServiceId id : snapshot.globals().keys()) {
      if (isSystem(snapshot, id)) {
        system.add(id);
      }
    }
    Set<NodeId> nodes = system.isEmpty() ? Set.of() : claimedNodes(snapshot, plan);
    if (nodes.isEmpty()) {
      return plan;
    }
    system.sort(null);
    for (ServiceId id : system) {
      List<Command> first = missingTasks(snapshot, id, nodes, now);
      if (first.isEmpty()) {
        Plan placement = Scheduler.reconcile(snapshot, id, now);
        first = assignsAny(placement) ? placement.commands() : List.of();
      }
      if (!first.isEmpty()) {
        return new Plan(first, plan.wakeAt(), true);
      }
    }
    return plan;
  }

  private static boolean isSystem(Snapshot snapshot, ServiceId id) {
    Service service = snapshot.services().get(id);
    return service != null && service.isSystem();
  }

  private static boolean assignsAny(Plan plan) {
    for (Command command : plan.commands()) {
      if (command instanceof Command.Make(Change.AssignTask change, Cause cause)
          || command instanceof Command.Draw(Command.Placed drawing, Cause _)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the nodes to which the plan assigns tasks of services other than system services. */
  private static Set<NodeId> claimedNodes(Snapshot snapshot, Plan plan) {
    Set<NodeId> nodes = new LinkedHashSet<>();
    for (Command command : plan.commands()) {
      if (command instanceof Command.Make(Change.AssignTask assign, Cause cause)) {
        Task task = snapshot.tasks().get(assign.id());
        if (task != null && !isSystem(snapshot, task.serviceId())) {
          nodes.add(assign.node());
        }
      } else if (command instanceof Command.Draw(Command.Placed placed, Cause _)
          && !isSystem(snapshot, placed.create().service())) {
        nodes.add(placed.assign().node());
      }
    }
    return nodes;
  }

  /** Plans the tasks that the system service lacks on {@code nodes}. */
  private static List<Command> missingTasks(
      Snapshot snapshot, ServiceId service, Set<NodeId> nodes, Instant now) {
    List<Command> commands = new ArrayList<>();
    for (NodeId node : nodes) {
      List<Command> ofSlot =
          SlotReconciler.reconcile(snapshot, service, new Slot.OnNode(node), now).commands();
      if (ofSlot.stream().anyMatch(Command.Create.class::isInstance)) {
        commands.addAll(ofSlot);
      }
    }
    return commands;
  }
}
