package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.core.store.SlotProgress.Stage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the {@link SlotProgress} of the slots of a service that is being updated. */
final class SlotProgressClassifier {
  private final Service service;
  private final UpdatePolicy policy;
  private final Table.Builder<TaskId, Task> tasks;
  private final Table.Builder<NodeId, NodeId> down;
  private final Function<NodeId, @Nullable Node> nodes;

  /** A task that was created at or after this time belongs to the update. */
  private final Instant startedAt;

  SlotProgressClassifier(
      Service service,
      Table.Builder<TaskId, Task> tasks,
      Table.Builder<NodeId, NodeId> down,
      Function<NodeId, @Nullable Node> nodes) {
    this.service = service;
    this.tasks = tasks;
    this.down = down;
    this.nodes = nodes;
    policy = UpdateRules.policy(service);
    startedAt =
        Durations.toJava(service.updateStatus().orElseThrow().getStartedAt()).minusMillis(1);
  }

  /** Classifies the slot whose tasks, oldest first, are {@code ids}. */
  SlotProgress classify(Slot slot, List<TaskId> ids) {
    List<Task> old = new ArrayList<>(2);
    Task replacement = null;
    Task failure = null;
    boolean unreachable = false;
    for (int i = 0; i < ids.size(); i++) {
      Task task = tasks.get(ids.get(i));
      if (task == null) {
        continue;
      }
      if (failedWhileMonitored(task)) {
        failure = task;
      } else if (task.isRunnable() && !service.template().isCurrent(task)) {
        old.add(task);
        unreachable |=
            down.contains(task.node()) || EngineOutage.releases(nodes.apply(task.node()), task);
      } else if (task.isRunnable() && !task.state().isTerminal()) {
        replacement = task;
      }
    }

    // An update must not cut short a task's wait for its node.
    Task serving = old.isEmpty() || unreachable ? null : UpdateRules.serving(old);
    List<TaskId> surplus = serving == null ? List.of() : idsExcept(old, serving);
    TaskId replaced =
        serving != null
                && replacement != null
                && !standsIn(ids, replacement, serving)
                && (ReplacementPolicy.canTakeOver(replacement)
                    || ReplacementPolicy.mustMakeRoom(
                        service, serving, nodes.apply(serving.node()), replacement))
            ? serving.id()
            : TaskId.NONE;
    TaskId failed = failure == null ? TaskId.NONE : failure.id();
    if (slot instanceof Slot.OnNode(NodeId node) && down.contains(node)) {
      List<TaskId> absent = idsExcept(old, null);
      return new SlotProgress(
          Stage.IDLE, surplus, replaced, failed, absent, false, Instant.MIN, Instant.MIN);
    }
    boolean assigned = replacement != null && !replacement.state().isBefore(TaskState.ASSIGNED);
    if (!assigned && UpdateRules.skips(service, slot, nodes)) {
      // The node was paused before the replacement reached it, so the old task keeps serving.
      List<TaskId> unneeded = new ArrayList<>(surplus);
      if (serving != null && replacement != null) {
        unneeded.add(replacement.id());
      }
      return new SlotProgress(
          Stage.IDLE, unneeded, TaskId.NONE, failed, List.of(), false, Instant.MIN, Instant.MIN);
    }

    Stage stage = Stage.IDLE;
    Instant delayedUntil = Instant.MIN;
    Instant monitoredUntil = Instant.MIN;
    if (replacement == null) {
      delayedUntil = delayAfter(failure);
      if (serving != null) {
        stage = failure == null ? Stage.WAITING : Stage.RETRYING;
      }
    } else if (!old.isEmpty()) {
      stage = Stage.REPLACING;
    } else if (isOfThisUpdate(replacement)) {
      if (replacement.attempt().restart()) {
        // The outcome of this update's first task in the slot is already counted.
        delayedUntil = delayAfter(failure);
      } else if (replacement.state() != TaskState.RUNNING) {
        stage = Stage.REPLACING;
      } else {
        delayedUntil = replacement.runningSince().plus(policy.delay());
        monitoredUntil = replacement.runningSince().plus(policy.monitor());
      }
    }
    boolean plain = surplus.isEmpty() && replaced.isNone() && failure == null && !unreachable;
    if (plain && monitoredUntil.equals(Instant.MIN)) {
      return shared(stage);
    }
    return new SlotProgress(
        stage, surplus, replaced, failed, List.of(), unreachable, delayedUntil, monitoredUntil);
  }

  /** The failover, not the update, decides between a task and its stand-in. */
  private static boolean standsIn(List<TaskId> ids, Task task, Task original) {
    return SlotAttempts.isStandIn(task) && ids.indexOf(task.id()) > ids.indexOf(original.id());
  }

  private static SlotProgress shared(Stage stage) {
    return switch (stage) {
      case IDLE -> SlotProgress.IDLE;
      case WAITING, RETRYING -> SlotProgress.WAITING;
      case REPLACING -> SlotProgress.REPLACING;
    };
  }

  private static List<TaskId> idsExcept(List<Task> old, @Nullable Task excluded) {
    if (old.size() == 1 && old.getFirst() == excluded) {
      return List.of();
    }
    return old.stream().filter(task -> task != excluded).map(Task::id).toList();
  }

  private Instant delayAfter(@Nullable Task failure) {
    return failure == null ? Instant.MIN : failure.endedAt().plus(policy.delay());
  }

  private boolean isOfThisUpdate(Task task) {
    return !task.meta().createdAt().isBefore(startedAt) || isInherited(task);
  }

  /** A resumed update also monitors the tasks that it had placed before, unless they had ended. */
  private boolean isInherited(Task task) {
    return task.template().specVersion() == service.specVersion()
        && !task.attempt().restart()
        && !task.state().isBefore(TaskState.ASSIGNED)
        && (!task.state().isTerminal() || task.endedAt().minusMillis(1).isAfter(startedAt));
  }

  // The monitor period starts when the task runs; a failure before that always counts.
  private boolean failedWhileMonitored(Task task) {
    return UpdateRules.failed(service, task)
        && isOfThisUpdate(task)
        && (!task.attempt().hasRun() || task.attempt().ranFor().compareTo(policy.monitor()) < 0);
  }
}
