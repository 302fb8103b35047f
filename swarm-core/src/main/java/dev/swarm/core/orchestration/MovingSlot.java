package dev.swarm.core.orchestration;

import dev.swarm.core.model.Move;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * A slot that has a move, with the tasks that show how far the move is.
 *
 * @param old the task to replace, until it ends or is marked for shutdown
 * @param replacement the slot's newest other task that should run and has not ended
 * @param newest the slot's newest task in any state
 * @param replacementLost whether the replacement's node or engine is down
 */
record MovingSlot(
    Slot slot,
    Move move,
    Optional<Task> old,
    Optional<Task> replacement,
    Task newest,
    boolean replacementLost) {
  static MovingSlot of(Snapshot snapshot, ServiceId service, Slot slot, Move move) {
    List<Task> tasks = snapshot.tasksIn(service, slot);
    Task old = null;
    Task replacement = null;
    for (Task task : tasks) {
      if (!task.isRunnable() || task.state().isTerminal()) {
        continue;
      }
      if (task.id().equals(move.task())) {
        old = task;
        replacement = null;
      } else {
        replacement = task;
      }
    }
    boolean lost = replacement != null && EngineOutage.isDownOrReleased(snapshot, replacement);
    return new MovingSlot(
        slot,
        move,
        Optional.ofNullable(old),
        Optional.ofNullable(replacement),
        tasks.getLast(),
        lost);
  }

  /** Returns the task's slot, if the slot's move replaces this task. */
  static Optional<MovingSlot> of(Snapshot snapshot, Task task) {
    return TaskMoves.moveOf(snapshot, task)
        .map(move -> of(snapshot, task.serviceId(), task.slot(), move));
  }

  /** Whether the replacement is running, and healthy if it has a health check. */
  boolean replacementRuns() {
    return !replacementLost
        && replacement.filter(task -> task.state() == TaskState.RUNNING).isPresent();
  }

  /** Whether the scheduler has found no node for the replacement. */
  boolean isUnplaceable() {
    return replacement
        .filter(task -> task.isUnscheduled() && !task.status().err().isEmpty())
        .isPresent();
  }

  /** Whether the replacement is a replica that is bound to a target node which cannot take it. */
  boolean missesTarget() {
    return slot instanceof Slot.Replica
        && isUnplaceable()
        && !replacement.orElseThrow().node().isNone();
  }

  /** Returns the newest task if it was meant to replace the old one but has ended. */
  Optional<Task> endedReplacement() {
    return Optional.of(newest)
        .filter(task -> !task.id().equals(move.task()) && task.state().isTerminal());
  }

  /** Whether a replacement exited by itself, even if it has been restarted or pruned since. */
  boolean hasFailed() {
    return endedReplacement().filter(task -> task.state() != TaskState.SHUTDOWN).isPresent()
        || replacement.filter(task -> task.attempt().restart()).isPresent();
  }
}
