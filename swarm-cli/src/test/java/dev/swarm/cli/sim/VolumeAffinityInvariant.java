package dev.swarm.cli.sim;

import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ListTasksRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that a task with a node-local volume is assigned to the node where its slot last ran, if
 * that node can take it. Otherwise the task's reason must say that the volume stayed behind.
 */
final class VolumeAffinityInvariant implements InvariantChecker.Invariant {
  static final String LEFT_VOLUME = "although the node with its volume can take it";
  static final String UNEXPLAINED = "without saying that its volume stayed behind";

  private final Simulation simulation;

  /** Each slot's latest assignment. Kept here, because the task history may be limited. */
  private final Map<SlotId, Assignment> latest = new HashMap<>();

  private record SlotId(ServiceId service, Slot slot) {}

  /**
   * @param hasVolume whether a task of the slot is known to have run on that node
   */
  private record Assignment(TaskId task, NodeId node, boolean hasVolume) {}

  VolumeAffinityInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    // A slot that was scaled away starts again without a volume.
    latest.keySet().removeIf(slot -> isGivenUp(after.tasksIn(slot.service(), slot.slot())));
    for (Task task : after.tasks().values()) {
      if (task.slot() instanceof Slot.Replica
          && !task.node().isNone()
          && task.desired() != TaskState.REMOVE
          && StatefulSpecGenerator.Kind.of(task.template().spec()).isLocal()) {
        track(before, after, task);
      }
    }
  }

  private static boolean isGivenUp(List<Task> tasks) {
    return tasks.stream().allMatch(task -> task.desired() == TaskState.REMOVE);
  }

  private void track(Snapshot before, Snapshot after, Task task) {
    SlotId slot = new SlotId(task.serviceId(), task.slot());
    Assignment last = latest.get(slot);
    if (before.tasks().find(task.id()).filter(old -> !old.node().isNone()).isEmpty()) {
      boolean hadVolume = last != null && last.hasVolume();
      boolean stays = last != null && last.node().equals(task.node());
      if (last != null && hadVolume && !stays) {
        checkMove(before, after, task, last.node());
      }
      latest.put(slot, new Assignment(task.id(), task.node(), hadVolume && stays));
    } else if (last != null && last.task().equals(task.id()) && task.attempt().hasRun()) {
      latest.put(slot, new Assignment(task.id(), task.node(), true));
    }
  }

  private void checkMove(Snapshot before, Snapshot after, Task task, NodeId from) {
    if (Stream.of(before, after).allMatch(snapshot -> canTake(snapshot, from, task))) {
      simulation.reportViolation(
          "task %s moves from %s %s".formatted(task.id(), from, LEFT_VOLUME));
    } else if (!reason(after, task).contains("stayed behind")) {
      simulation.reportViolation(
          "task %s moves from %s %s".formatted(task.id(), from, UNEXPLAINED));
    }
  }

  private static String reason(Snapshot snapshot, Task task) {
    ListTasksRequest.Builder request = ListTasksRequest.newBuilder();
    request.getFiltersBuilder().addIdPrefixes(task.id().value());
    return TaskControl.list(snapshot, request.build()).getTasks(0).getReason();
  }

  static boolean canTake(Snapshot snapshot, NodeId id, Task task) {
    Node node = snapshot.nodes().get(id);
    Service service = snapshot.services().get(task.serviceId());
    return node != null
        && service != null
        && PlacementInvariant.fits(node, service)
        && ConvergenceChecker.hasRoom(snapshot, service, task, node);
  }
}
