package dev.swarm.core.store;

import dev.swarm.core.model.TaskId;
import java.time.Instant;
import java.util.List;

/**
 * One slot's part in a rolling update. It does not depend on the current time, so it stays valid
 * until the slot's tasks, their nodes or the service change.
 *
 * @param surplus tasks to stop because another, old task serves the slot
 * @param replaced the serving old task if its replacement is ready; otherwise {@link TaskId#NONE}
 * @param failure a new task that failed during the monitor period; otherwise {@link TaskId#NONE}
 * @param onDownNode the old tasks of a global service's slot whose node is Down
 * @param unreachable whether a replica has an old task on a Down node
 * @param delayedUntil the end of the update delay; {@link Instant#MIN} if there is none
 * @param monitoredUntil the end of the monitor period; {@link Instant#MIN} if there is none
 */
record SlotProgress(
    Stage stage,
    List<TaskId> surplus,
    TaskId replaced,
    TaskId failure,
    List<TaskId> onDownNode,
    boolean unreachable,
    Instant delayedUntil,
    Instant monitoredUntil) {
  /** A slot that does not affect the update. */
  static final SlotProgress IDLE = plain(Stage.IDLE);

  /** A slot that only waits for its turn. */
  static final SlotProgress WAITING = plain(Stage.WAITING);

  /** A slot that only waits for a status report. */
  static final SlotProgress REPLACING = plain(Stage.REPLACING);

  /** How far the replacement of the slot's task has progressed. */
  enum Stage {
    /** The update has nothing to start in the slot. */
    IDLE,
    /** The slot has an old task and no new one. */
    WAITING,
    /** Like {@link #WAITING}, after a new task failed. */
    RETRYING,
    /** The new task is not running yet, or an old task is still runnable. */
    REPLACING
  }

  private static SlotProgress plain(Stage stage) {
    return new SlotProgress(
        stage, List.of(), TaskId.NONE, TaskId.NONE, List.of(), false, Instant.MIN, Instant.MIN);
  }

  boolean hasTasksToStop() {
    return !surplus.isEmpty() || !replaced.isNone();
  }
}
