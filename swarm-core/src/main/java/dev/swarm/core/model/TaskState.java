package dev.swarm.core.model;

import java.util.List;

/**
 * The lifecycle states of a task. A task's state only advances. Managers advance it up to {@link
 * #ASSIGNED}, and the agent from there on. Managers can also end a task, for example as {@link
 * #ORPHANED}.
 */
public enum TaskState {
  NEW(0),
  PENDING(64),
  ASSIGNED(192),
  ACCEPTED(256),
  PREPARING(320),
  READY(384),
  STARTING(448),
  RUNNING(512),
  COMPLETE(576),
  SHUTDOWN(640),
  FAILED(704),
  REJECTED(768),
  REMOVE(800),
  ORPHANED(832);

  private static final List<TaskState> ALL = List.of(values());

  private final int number;

  TaskState(int number) {
    this.number = number;
  }

  /** Returns the value in SwarmKit's protobuf enum. */
  public int number() {
    return number;
  }

  /** Whether the task has ended and will not run again. */
  public boolean isTerminal() {
    return compareTo(RUNNING) > 0;
  }

  /** Whether a task with this desired state should run, now or soon. */
  public boolean isRunnable() {
    return compareTo(COMPLETE) <= 0;
  }

  public boolean isBefore(TaskState other) {
    return compareTo(other) < 0;
  }

  public boolean isAfter(TaskState other) {
    return compareTo(other) > 0;
  }

  /**
   * Whether a node may report this state for a task in state {@code known}. A state never moves
   * backwards, and the first terminal state is final.
   */
  public boolean mayBeSaidAfter(TaskState known) {
    return known.isTerminal() ? this == known : !isBefore(known);
  }

  /** Returns the state with this number. An unknown number maps to the nearest lower state. */
  public static TaskState ofNumber(int number) {
    TaskState found = NEW;
    for (TaskState state : ALL) {
      if (state.number <= number) {
        found = state;
      }
    }
    return found;
  }
}
