package dev.swarm.core.loop.whatif;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.TaskChange;
import dev.swarm.v1.VolumeLeft;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.Optional;

/** Compares one slot before and after a simulation. */
final class SlotOutcome {
  private final Snapshot before;
  private final Snapshot after;
  private final SlotKey key;

  /** The tasks that were meant to run before, oldest first. */
  private final List<Task> previous;

  /** The task that served the slot before. */
  private final Optional<Task> current;

  /** The tasks that should run afterwards, oldest first. */
  private final List<Task> remaining;

  SlotOutcome(Snapshot before, Snapshot after, SlotKey key) {
    this.before = before;
    this.after = after;
    this.key = key;
    previous = live(before, key);
    current = previous.isEmpty() ? Optional.empty() : Optional.of(UpdateRules.serving(previous));
    remaining = live(after, key);
  }

  /** A global service is not missing a task on a Down node, so that task does not count. */
  private static List<Task> live(Snapshot snapshot, SlotKey key) {
    if (key.slot() instanceof Slot.OnNode(NodeId node) && snapshot.down().contains(node)) {
      return List.of();
    }
    List<Task> live =
        snapshot.tasksIn(key.service(), key.slot()).stream()
            .filter(task -> task.isRunnable() && !task.state().isTerminal())
            .toList();
    // Beside a running stand-in, a job's original task stays only for its result.
    return live.size() > 1
            && SlotAttempts.isStandIn(live.getLast())
            && live.getLast().state() == TaskState.RUNNING
        ? List.of(live.getLast())
        : live;
  }

  SlotKey key() {
    return key;
  }

  Snapshot after() {
    return after;
  }

  Optional<Task> current() {
    return current;
  }

  /** Returns the newest task that runs afterwards. */
  Optional<Task> running() {
    return remaining.reversed().stream()
        .filter(task -> task.state() == TaskState.RUNNING && !after.down().contains(task.node()))
        .findFirst();
  }

  boolean isEmpty() {
    return current.isEmpty() && remaining.isEmpty();
  }

  String service() {
    return current.orElseGet(remaining::getLast).template().service().getName();
  }

  NodeId currentNode() {
    return current.map(Task::node).orElse(NodeId.NONE);
  }

  /** Returns the name of a global task's node; empty for a replica. */
  String globalNode() {
    return key.slot() instanceof Slot.OnNode(NodeId node) ? before.nodeName(node) : "";
  }

  String taskName() {
    return service() + "." + (key.slot() instanceof Slot.OnNode ? globalNode() : key.slot());
  }

  private String currentId() {
    return current.map(task -> task.id().value()).orElse("");
  }

  String nameOf(NodeId node) {
    return node.isNone() ? "" : before.nodeName(node);
  }

  Optional<TaskChange> change() {
    if (isEmpty() || remaining.stream().anyMatch(task -> task.id().value().equals(currentId()))) {
      return Optional.empty();
    }
    boolean placed = !remaining.isEmpty() && remaining.getLast().occupiesNode();
    return Optional.of(
        TaskChange.newBuilder()
            .setService(service())
            .setTask(taskName())
            .setTaskId(currentId())
            .setKind(kind())
            .setFromNode(nameOf(currentNode()))
            .setToNode(placed ? nameOf(remaining.getLast().node()) : "")
            .build());
  }

  /**
   * Returns the stops of the slot's other running tasks, which a paused start-first update leaves.
   */
  List<TaskChange> furtherStops() {
    if (previous.size() < 2) {
      return List.of();
    }
    return previous.stream()
        .filter(task -> task.state() == TaskState.RUNNING && !task.id().value().equals(currentId()))
        .filter(task -> remaining.stream().noneMatch(kept -> kept.id().equals(task.id())))
        .map(task ->
            TaskChange.newBuilder()
                .setService(service())
                .setTask(taskName())
                .setTaskId(task.id().value())
                .setKind(TaskChange.Kind.STOP)
                .setFromNode(nameOf(task.node()))
                .build())
        .toList();
  }

  private TaskChange.Kind kind() {
    if (current.isEmpty()) {
      return TaskChange.Kind.START;
    }
    if (remaining.isEmpty()) {
      return TaskChange.Kind.STOP;
    }
    Task next = remaining.getLast();
    return next.template().runsLike(current.get().template()) && !next.node().equals(currentNode())
        ? TaskChange.Kind.MOVE
        : TaskChange.Kind.RESTART;
  }

  /** Whether the replica would run on another node than before. */
  boolean changesNode() {
    return !currentNode().isNone()
        && !remaining.isEmpty()
        && remaining.getLast().occupiesNode()
        && !remaining.getLast().node().equals(currentNode());
  }

  /** Returns the slot's newest task if it would not run, or could not leave its node. */
  Optional<Task> stuckTask() {
    if (remaining.isEmpty()) {
      return Optional.empty();
    }
    Task task = remaining.getLast();
    boolean mustLeave =
        key.slot() instanceof Slot.Replica
            && after
                .nodes()
                .find(task.node())
                .filter(node ->
                    node.isDown()
                        || (node.isDrained() && !isExemptFromDrains())
                        || new VolumeRule(after).awaitsMove(task, node))
                .isPresent();
    return mustLeave || task.state() != TaskState.RUNNING ? Optional.of(task) : Optional.empty();
  }

  private boolean isExemptFromDrains() {
    return after.services().find(key.service()).filter(DrainPolicy::exempts).isPresent();
  }

  /** Whether the slot's only task had no node before, and still has none. */
  boolean staysUnscheduled() {
    return remaining.size() == 1
        && remaining.getFirst().isUnscheduled()
        && remaining.equals(previous);
  }

  PendingTask pending(String reason, boolean alreadyPending) {
    return PendingTask.newBuilder()
        .setService(service())
        .setTask(taskName())
        .setTaskId(currentId())
        .setNode(nameOf(currentNode()))
        .setReason(reason)
        .setAlreadyPending(alreadyPending)
        .setGlobal(key.slot() instanceof Slot.OnNode)
        .build();
  }

  /** Returns the local volumes that stay on a node which the replica leaves or loses. */
  Optional<VolumeLeft> volumeLeft(Scenario scenario) {
    if (remaining.isEmpty()) {
      return Optional.empty();
    }
    Task next = remaining.getLast();
    if (!next.occupiesNode() && !scenario.vacatesAny()) {
      return Optional.empty();
    }
    List<String> volumes =
        next.template().spec().getContainer().getMountsList().stream()
            .filter(Storage::isLocal)
            .map(Mount::getSource)
            .distinct()
            .toList();
    VolumeRule rule = new VolumeRule(before);
    return rule.homes(next).stream()
        .filter(home -> !rule.isShared(home) || !rule.reaches(next.node(), home))
        .filter(home ->
            !hasMoved(home)
                && !(home.node().equals(next.node())
                    && after
                        .nodes()
                        .find(home.node())
                        .filter(DrainPolicy::movesVolumes)
                        .isPresent()))
        .map(VolumeRule.Home::node)
        .filter(
            node -> scenario.vacates(node) || (next.occupiesNode() && !next.node().equals(node)))
        .findFirst()
        .map(node ->
            VolumeLeft.newBuilder()
                .setService(service())
                .setTask(taskName())
                .setNode(nameOf(node))
                .addAllVolumes(volumes)
                .setLost(scenario.lost().contains(node))
                .build());
  }

  private boolean hasMoved(VolumeRule.Home home) {
    return Volumes.operations(after, home.volume(), home.node())
        .anyMatch(move ->
            !move.isUnsuccessful()
                && VolumeOperations.find(before, move.id())
                    .filter(old -> !old.isTransferring())
                    .isEmpty());
  }
}
