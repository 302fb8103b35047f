package dev.swarm.core.loop.whatif;

import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.plan.Command;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Explains why tasks do not run at the end of a simulation. */
final class PendingReasons {
  private static final String UNSCHEDULED = "the task has not been scheduled yet";

  private final Snapshot snapshot;
  private final Instant now;
  private final Map<ServiceId, String> schedulingErrors = new HashMap<>();
  private final Map<ServiceId, Map<TaskId, String>> newErrors = new HashMap<>();

  PendingReasons(Snapshot snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
  }

  /** {@code refresh} asks the scheduler again, instead of using the error that the task has. */
  String of(Task task, boolean refresh) {
    Service service =
        snapshot.services().find(task.serviceId()).map(found -> found.at(task.slot())).orElse(null);
    Node node = snapshot.nodes().get(task.node());
    if (service == null || node == null || task.isUnscheduled()) {
      String error =
          refresh
              ? newErrors
                  .computeIfAbsent(task.serviceId(), this::newErrors)
                  .getOrDefault(task.id(), task.status().err())
              : task.status().err();
      return error.isEmpty() ? UNSCHEDULED : error;
    }
    if (node.isDown() && waitsForNode(service, task, node)) {
      return "waiting for node %s to return (--reschedule-after)".formatted(node.name());
    }
    Optional<VolumeOperation> move = new VolumeRule(snapshot).unfinishedMove(task, node.id());
    if (move.isPresent() && !node.isDown()) {
      return "volume %s cannot move: %s"
          .formatted(move.get().volumes().getFirst(), move.get().message());
    }
    if (node.isDown() || node.isDrained()) {
      return schedulingErrors.computeIfAbsent(service.id(), key -> schedulingError(service, task));
    }
    return StoppingTasks.before(snapshot, task).stream()
        .findFirst()
        .map(previous -> StoppingTasks.explain(snapshot, previous))
        .or(() -> TaskVolumes.obstacle(snapshot, task))
        .orElse("the task has not been started yet");
  }

  /** A simulation does not refresh the errors of pending tasks that no change has concerned. */
  private Map<TaskId, String> newErrors(ServiceId service) {
    Map<TaskId, String> errors = new HashMap<>();
    for (Command command : Scheduler.reconcile(snapshot, service, now).commands()) {
      if (command instanceof Command.Make(Change.AdvanceTask report, Cause cause)) {
        report.status().ifPresent(status -> errors.put(report.id(), status.err()));
      }
    }
    return errors;
  }

  private boolean waitsForNode(Service service, Task task, Node node) {
    return VolumeRule.delay(snapshot, service, task).endsAt(node.status().since()).isAfter(now);
  }

  /** Asks the scheduler about a replacement, which is never created if it fits nowhere. */
  private String schedulingError(Service service, Task task) {
    Task replacement =
        new Task(
            task.id(),
            task.meta(),
            service.template(),
            task.slot(),
            NodeId.NONE,
            service.template().goal(),
            TaskStatus.of(TaskState.PENDING, now, ""));
    for (Command command :
        Scheduler.dryRun(snapshot, service, List.of(replacement), now).commands()) {
      if (command instanceof Command.Make(Change.AdvanceTask report, Cause cause)
          && report.status().isPresent()) {
        return report.status().get().err();
      }
    }
    return "the task has not been replaced yet";
  }
}
