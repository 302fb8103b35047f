package dev.swarm.core.store.plan;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An action that a controller plans, such as creating or stopping a task, with its reason. It is
 * converted to {@code Change}s for the Raft log.
 */
public sealed interface Command {
  Cause cause();

  /**
   * Creates a task. Its ID is generated when the plan is added to a Raft entry. See {@link
   * Change.CreateTask}.
   */
  record Create(
      ServiceId service, Slot slot, NodeId node, TaskState desired, Attempt attempt, boolean late)
      implements Command {
    public Create(ServiceId service, Slot slot, NodeId node, TaskState desired, Cause cause) {
      this(service, slot, node, desired, Attempt.first(cause), false);
    }

    @Override
    public Cause cause() {
      return attempt.cause();
    }

    public Change.CreateTask as(TaskId id) {
      return new Change.CreateTask(id, service, slot, node, desired, attempt, late);
    }
  }

  /** Applies a change that needs no generated IDs or secrets. */
  record Make(Change change, Cause cause) implements Command {}

  /**
   * Applies changes that need generated IDs or secrets. They are computed when the plan is added to
   * a Raft entry.
   *
   * @param drawing returns the same changes for the same arguments
   */
  record Draw(Drawing drawing, Cause cause) implements Command {}

  /** Computes changes from the cluster state and the Raft entry's time, index and random IDs. */
  @FunctionalInterface
  interface Drawing {
    List<Change> draw(Snapshot snapshot, Decision.Context context);
  }

  /**
   * Creates a task and assigns it to a node in one step.
   *
   * @param assign its task ID is replaced by the generated one
   */
  record Placed(Create create, Change.AssignTask assign, Follower follower) implements Drawing {
    /** Computes further changes that need the new task's ID. */
    @FunctionalInterface
    public interface Follower {
      List<Change> changes(Snapshot snapshot, TaskId id);
    }

    private static final Follower NONE = (snapshot, id) -> List.of();

    public Placed(Create create, Change.AssignTask assign) {
      this(create, assign, NONE);
    }

    @Override
    public List<Change> draw(Snapshot snapshot, Decision.Context context) {
      TaskId id = new TaskId(context.ids().next());
      List<Change> changes = new ArrayList<>();
      changes.add(create.as(id));
      changes.add(
          new Change.AssignTask(
              id, assign.node(), assign.networks(), assign.claims(), assign.volumeLeftOn()));
      changes.addAll(follower.changes(snapshot, id));
      return changes;
    }
  }

  /** Changes that must not be split over two Raft entries. */
  record Together(List<Change> changes) implements Drawing {
    @Override
    public List<Change> draw(Snapshot snapshot, Decision.Context context) {
      return changes;
    }
  }

  /** Converts the command to changes, generating IDs for new objects. */
  default void materialize(Snapshot snapshot, Decision.Context context, Consumer<Change> into) {
    switch (this) {
      case Create create -> into.accept(create.as(new TaskId(context.ids().next())));
      case Make make -> into.accept(make.change());
      case Draw draw -> draw.drawing().draw(snapshot, context).forEach(into);
    }
  }

  /** Marks a task for shutdown or removal. */
  static Command callOff(TaskId task, TaskState desired, Cause cause) {
    return new Make(Change.AdvanceTask.desire(task, desired, cause), cause);
  }

  /** Sets the desired state of a task that waits at READY, so that it starts. */
  static Command start(TaskId task, TaskState desired) {
    return new Make(Change.AdvanceTask.desire(task, desired), Cause.Plain.DUE);
  }

  /**
   * Sets a task's desired state and moves it to PENDING, so that the scheduler places it. Used once
   * its restart delay has passed.
   */
  static Command release(TaskId task, TaskState desired, Instant now) {
    TaskStatus status = TaskStatus.of(TaskState.PENDING, now, "pending task scheduling");
    return new Make(
        new Change.AdvanceTask(task, desired, NodeId.NONE, Optional.of(status)), Cause.Plain.DUE);
  }

  static Command report(TaskId task, TaskStatus status, Cause cause) {
    return new Make(Change.AdvanceTask.report(task, status), cause);
  }

  static Command remove(TaskId task, Cause cause) {
    return new Make(new Change.RemoveTask(task), cause);
  }
}
