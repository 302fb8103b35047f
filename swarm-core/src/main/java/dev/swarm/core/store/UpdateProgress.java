package dev.swarm.core.store;

import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.SlotProgress.Stage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * An immutable index of a service's slots by their progress in the current rolling update. It is
 * derived from the tasks and never stored. A query costs the size of its result plus the logarithm
 * of the number of slots; {@link #next} also scans failed slots that are still in the update delay.
 * Only the orchestrator uses the queries.
 */
public final class UpdateProgress {
  /** The progress of a service that is not being updated. */
  static final UpdateProgress NONE = new UpdateProgress();

  /** The slots that affect the update. The other fields are derived from this table. */
  private final Table<Slot, SlotProgress> slots;

  private final PSortedSet<Slot> waiting;
  private final PSortedSet<Slot> retrying;
  private final PSortedSet<Slot> stopping;
  private final PSortedSet<Slot> failed;
  private final PSortedSet<Slot> onDownNodes;
  private final Deadlines delays;
  private final Deadlines monitors;
  private final int replacing;
  private final int unreachable;

  private UpdateProgress() {
    slots = Table.empty();
    waiting = retrying = stopping = failed = onDownNodes = TreePSet.empty();
    delays = monitors = Deadlines.NONE;
    replacing = unreachable = 0;
  }

  private UpdateProgress(Builder built) {
    slots = built.slots.build();
    waiting = built.waiting;
    retrying = built.retrying;
    stopping = built.stopping;
    failed = built.failed;
    onDownNodes = built.onDownNodes;
    delays = built.delays;
    monitors = built.monitors;
    replacing = built.replacing;
    unreachable = built.unreachable;
  }

  /** Returns the number of slots that are being replaced or are still in the update delay. */
  public int busy(Instant now) {
    return replacing + delays.countAfter(now);
  }

  /**
   * Whether no replica is waiting, being replaced, in its update delay or monitor period, or held
   * up by an old task on a Down node. A global service may still have {@link #oldTasksOnDownNodes}.
   */
  public boolean isSettled(Instant now) {
    return waiting.isEmpty()
        && retrying.isEmpty()
        && replacing == 0
        && unreachable == 0
        && nextDeadline(now).equals(Instant.MAX);
  }

  /** Returns when the next update delay or monitor period ends; {@link Instant#MAX} for never. */
  public Instant nextDeadline(Instant now) {
    Instant delay = delays.firstAfter(now);
    Instant monitor = monitors.firstAfter(now);
    return delay.isBefore(monitor) ? delay : monitor;
  }

  /** Returns the number of replicas for which a new task failed. */
  public int failures() {
    return failed.size();
  }

  /**
   * Returns the failed new task of the last replica, by number or node ID, that has such a task.
   */
  public Optional<TaskId> lastFailure() {
    return failed.isEmpty() ? Optional.empty() : Optional.of(of(failed.last()).failure());
  }

  /**
   * Returns up to {@code count} replicas to update next. Replicas whose update failed come last, to
   * distinguish a widespread failure from a single one.
   */
  public List<Slot> next(int count, Instant now) {
    List<Slot> next = new ArrayList<>();
    for (Iterator<Slot> all = waiting.iterator(); next.size() < count && all.hasNext(); ) {
      next.add(all.next());
    }
    for (Iterator<Slot> all = retrying.iterator(); next.size() < count && all.hasNext(); ) {
      Slot slot = all.next();
      if (!of(slot).delayedUntil().isAfter(now)) {
        next.add(slot);
      }
    }
    return next;
  }

  /**
   * Reports the outdated tasks that the rolling update must stop now, in replica order.
   *
   * @param surplus receives a task whose replica is served by another outdated task
   * @param replaced receives a task whose replacement is ready
   */
  public void forEachTaskToStop(Consumer<TaskId> surplus, Consumer<TaskId> replaced) {
    for (Slot slot : stopping) {
      SlotProgress progress = of(slot);
      progress.surplus().forEach(surplus);
      if (!progress.replaced().isNone()) {
        replaced.accept(progress.replaced());
      }
    }
  }

  /** Returns a global service's old tasks on Down nodes, in slot order. */
  public List<TaskId> oldTasksOnDownNodes() {
    return onDownNodes.stream().flatMap(slot -> of(slot).onDownNode().stream()).toList();
  }

  private SlotProgress of(Slot slot) {
    return slots.getOrDefault(slot, SlotProgress.IDLE);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UpdateProgress progress && contents().equals(progress.contents());
  }

  @Override
  public int hashCode() {
    return contents().hashCode();
  }

  @Override
  public String toString() {
    return contents().toString();
  }

  private Map<Slot, SlotProgress> contents() {
    Map<Slot, SlotProgress> contents = new HashMap<>();
    slots.entries().forEach(entry -> contents.put(entry.getKey(), entry.getValue()));
    return contents;
  }

  /** A mutable builder that replaces the progress of individual slots. */
  static final class Builder {
    private final Table.Builder<Slot, SlotProgress> slots;
    private PSortedSet<Slot> waiting;
    private PSortedSet<Slot> retrying;
    private PSortedSet<Slot> stopping;
    private PSortedSet<Slot> failed;
    private PSortedSet<Slot> onDownNodes;
    private Deadlines delays;
    private Deadlines monitors;
    private int replacing;
    private int unreachable;

    Builder(UpdateProgress base) {
      slots = base.slots.edit();
      waiting = base.waiting;
      retrying = base.retrying;
      stopping = base.stopping;
      failed = base.failed;
      onDownNodes = base.onDownNodes;
      delays = base.delays;
      monitors = base.monitors;
      replacing = base.replacing;
      unreachable = base.unreachable;
    }

    void put(Slot slot, SlotProgress after) {
      SlotProgress found = slots.get(slot);
      SlotProgress before = found == null ? SlotProgress.IDLE : found;
      if (after == before) {
        return;
      }
      if (after.equals(SlotProgress.IDLE)) {
        slots.remove(slot);
      } else {
        slots.put(slot, after);
      }
      Stage was = before.stage();
      Stage is = after.stage();
      waiting = mark(waiting, slot, was == Stage.WAITING, is == Stage.WAITING);
      retrying = mark(retrying, slot, was == Stage.RETRYING, is == Stage.RETRYING);
      stopping = mark(stopping, slot, before.hasTasksToStop(), after.hasTasksToStop());
      failed = mark(failed, slot, !before.failure().isNone(), !after.failure().isNone());
      onDownNodes =
          mark(onDownNodes, slot, !before.onDownNode().isEmpty(), !after.onDownNode().isEmpty());
      delays = delays.move(slot, before.delayedUntil(), after.delayedUntil());
      monitors = monitors.move(slot, before.monitoredUntil(), after.monitoredUntil());
      replacing += (is == Stage.REPLACING ? 1 : 0) - (was == Stage.REPLACING ? 1 : 0);
      unreachable += (after.unreachable() ? 1 : 0) - (before.unreachable() ? 1 : 0);
    }

    private static PSortedSet<Slot> mark(PSortedSet<Slot> set, Slot slot, boolean was, boolean is) {
      if (was == is) {
        return set;
      }
      return is ? set.plus(slot) : set.minus(slot);
    }

    UpdateProgress build() {
      return new UpdateProgress(this);
    }
  }
}
