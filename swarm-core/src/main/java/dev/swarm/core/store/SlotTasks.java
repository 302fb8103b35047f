package dev.swarm.core.store;

import dev.swarm.core.model.Move;
import dev.swarm.core.model.TaskId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The current and past tasks of one service replica, and the times at which it restarted. Deleting
 * a task does not remove any restart times.
 *
 * @param tasks oldest first
 * @param restarts the restart times under spec version {@code restartVersion}, oldest first; at
 *     most {@link #RESTARTS_MAX}
 * @param move the queued or ongoing replacement of the slot's task
 */
public record SlotTasks(
    List<TaskId> tasks, List<Instant> restarts, long restartVersion, Optional<Move> move) {
  /** The most restart times kept per slot. A higher restart limit is never reached. */
  public static final int RESTARTS_MAX = 1000;

  static final SlotTasks EMPTY = new SlotTasks(List.of(), List.of(), 0);

  /** Creates a slot that is not being moved. */
  public SlotTasks(List<TaskId> tasks, List<Instant> restarts, long restartVersion) {
    this(tasks, restarts, restartVersion, Optional.empty());
  }

  SlotTasks withMove(Optional<Move> newMove) {
    return new SlotTasks(tasks, restarts, restartVersion, newMove);
  }

  SlotTasks with(TaskId task) {
    List<TaskId> grown = new ArrayList<>(tasks.size() + 1);
    grown.addAll(tasks);
    grown.add(task);
    return new SlotTasks(List.copyOf(grown), restarts, restartVersion, move);
  }

  SlotTasks without(TaskId task) {
    List<TaskId> left = new ArrayList<>(tasks);
    left.remove(task);
    return new SlotTasks(List.copyOf(left), restarts, restartVersion, move);
  }

  SlotTasks restarted(Instant at, long specVersion, int keep) {
    if (keep == 0) {
      return this;
    }
    List<Instant> kept = new ArrayList<>(specVersion == restartVersion ? restarts : List.of());
    kept.add(at);
    int bound = Math.min(keep, RESTARTS_MAX);
    int from = Math.max(0, kept.size() - bound);
    return new SlotTasks(tasks, List.copyOf(kept.subList(from, kept.size())), specVersion, move);
  }

  /** Returns the restart times recorded under {@code specVersion}. */
  public List<Instant> restartsOf(long specVersion) {
    return specVersion == restartVersion ? restarts : List.of();
  }
}
