package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;

/**
 * An index of one service's tasks by slot: a replica number or, for a global service, a node.
 *
 * @param runnable slots with a runnable task
 * @param resting slots that have tasks, but no runnable one
 * @param outdated slots with a runnable task that has an old spec
 * @param unscheduled tasks that wait for a node
 * @param numbers the slot numbers in use
 * @param completed the number of slots with a runnable task that has completed
 * @param running the number of runnable tasks that were last reported running
 * @param leaving per node, the number of assigned tasks that an update will replace
 * @param update the progress of the current rolling update
 * @param moves the slots whose task is being moved or restarted
 */
public record ServiceTasks(
    Table<Slot, SlotTasks> slots,
    Table<Slot, Slot> runnable,
    Table<Slot, Slot> resting,
    Table<Slot, Slot> outdated,
    Table<TaskId, TaskId> unscheduled,
    SlotNumbers numbers,
    int completed,
    int running,
    Table<NodeId, Integer> leaving,
    UpdateProgress update,
    MoveIndex moves) {
  public static final ServiceTasks EMPTY =
      new ServiceTasks(
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          SlotNumbers.NONE,
          0);

  /**
   * Creates an index with no running tasks, no tasks awaiting replacement and no update in
   * progress.
   */
  public ServiceTasks(
      Table<Slot, SlotTasks> slots,
      Table<Slot, Slot> runnable,
      Table<Slot, Slot> resting,
      Table<Slot, Slot> outdated,
      Table<TaskId, TaskId> unscheduled,
      SlotNumbers numbers,
      int completed) {
    this(
        slots,
        runnable,
        resting,
        outdated,
        unscheduled,
        numbers,
        completed,
        0,
        Table.empty(),
        UpdateProgress.NONE,
        MoveIndex.NONE);
  }
}
