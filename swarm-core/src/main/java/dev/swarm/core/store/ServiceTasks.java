package dev.swarm.core.store;

import dev.swarm.core.PublicApi;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;

/**
 * The index of one service's tasks, by slot.
 *
 * @param runnable slots with a runnable task
 * @param resting slots that have tasks, but no runnable one
 * @param outdated slots with a runnable task that has an old spec
 * @param unscheduled tasks that wait for a node
 * @param numbers the slot numbers in use
 * @param completed the number of runnable tasks that have completed
 */
@PublicApi
public record ServiceTasks(
    Table<Slot, SlotTasks> slots,
    Table<Slot, Slot> runnable,
    Table<Slot, Slot> resting,
    Table<Slot, Slot> outdated,
    Table<TaskId, TaskId> unscheduled,
    SlotNumbers numbers,
    int completed) {
  public static final ServiceTasks EMPTY =
      new ServiceTasks(
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          SlotNumbers.NONE,
          0);
}
