package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A mutable builder for the index of one service's tasks. */
final class ServiceTasksBuilder {
  final Table.Builder<Slot, SlotTasks> slots;
  final Table.Builder<Slot, Slot> runnable;
  final Table.Builder<Slot, Slot> resting;
  Table.Builder<Slot, Slot> outdated;
  final Table.Builder<TaskId, TaskId> unscheduled;
  final SlotNumbers.Edit numbers;
  int completed;
  int running;
  Table.Builder<NodeId, Integer> leaving;
  private UpdateProgress update;
  private MoveIndex moves;

  /** The slots whose update progress must be derived again; may contain duplicates. */
  final List<Slot> stale = new ArrayList<>();

  ServiceTasksBuilder(ServiceTasks base) {
    slots = base.slots().edit();
    runnable = base.runnable().edit();
    resting = base.resting().edit();
    outdated = base.outdated().edit();
    unscheduled = base.unscheduled().edit();
    numbers = new SlotNumbers.Edit(base.numbers());
    completed = base.completed();
    running = base.running();
    leaving = base.leaving().edit();
    update = base.update();
    moves = base.moves();
  }

  SlotTasks slot(Slot slot) {
    SlotTasks found = slots.get(slot);
    return found == null ? SlotTasks.EMPTY : found;
  }

  void putSlot(Slot slot, SlotTasks tasks) {
    boolean isNew = !slots.contains(slot);
    moves = moves.with(slot, tasks.tasks().isEmpty() ? Optional.empty() : tasks.move());
    if (tasks.tasks().isEmpty()) {
      slots.remove(slot);
      resting.remove(slot);
      if (!isNew) {
        numbers.giveBack(slot);
      }
      return;
    }
    slots.put(slot, tasks);
    if (isNew) {
      numbers.take(slot);
      Tables.mark(resting, slot, !runnable.contains(slot));
    }
  }

  void markRunnable(Slot slot, boolean on) {
    Tables.mark(runnable, slot, on);
    Tables.mark(resting, slot, !on && slots.contains(slot));
  }

  void clearOutdated() {
    outdated = Table.<Slot, Slot>empty().edit();
    leaving = Table.<NodeId, Integer>empty().edit();
  }

  void clearUpdate() {
    update = UpdateProgress.NONE;
    stale.clear();
  }

  /** Recomputes the rolling update progress of the replicas in {@link #stale}. */
  void refreshUpdate(SlotProgressClassifier classifier) {
    UpdateProgress.Builder next = new UpdateProgress.Builder(update);
    for (Slot slot : stale) {
      next.put(slot, classifier.classify(slot, slot(slot).tasks()));
    }
    update = next.build();
    stale.clear();
  }

  ServiceTasks build() {
    return new ServiceTasks(
        slots.build(),
        runnable.build(),
        resting.build(),
        outdated.build(),
        unscheduled.build(),
        numbers.build(),
        completed,
        running,
        leaving.build(),
        update,
        moves);
  }
}
