package dev.swarm.core.orchestration;

import dev.swarm.core.model.Move;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.MoveIndex;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.plan.Command;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Requests {@linkplain Move moves} and reports their progress. */
public final class TaskMoves {
  private TaskMoves() {}

  /** How far a move is. */
  public enum Phase {
    /** The move waits for other moves or for a rolling update. */
    QUEUED,
    /** The replacement has no node yet, or waits for the backoff after a failed one. */
    PENDING,
    /** The replacement has a node and is not yet running or healthy. */
    STARTING,
    /** The old task is stopping. */
    STOPPING,
    /** The replacement runs, and the update delay or monitor period has not ended. */
    MONITORING
  }

  /**
   * The state of an unfinished move.
   *
   * @param waitingFor what the move waits for, for users
   */
  public record Progress(Slot slot, Move move, Phase phase, String waitingFor) {}

  /**
   * Whether a move of the task may be requested: it is live on a node, it is not part of a job, and
   * nothing else is replacing it.
   */
  public static boolean canMove(Snapshot snapshot, Task task) {
    Optional<Move> earlier = snapshot.slot(task.serviceId(), task.slot()).move();
    return task.isRunnable()
        && task.occupiesNode()
        && !task.isHeld()
        && snapshot
            .services()
            .find(task.serviceId())
            .filter(service -> !service.mode().isJob())
            .isPresent()
        && isOnlyRunnable(snapshot, task)
        && earlier
            .filter(move ->
                move.task().equals(task.id())
                    || (move.started() && task.state() != TaskState.RUNNING))
            .isEmpty();
  }

  /** Returns the change that moves a replica to {@code target}, provided that it fits there. */
  public static Change rebalance(Task task, NodeId target) {
    return put(task, Move.of(Move.Kind.REBALANCE, task, target));
  }

  /** Returns the change that restarts a task, on the same node if possible. */
  public static Change restart(Task task) {
    return put(task, Move.of(Move.Kind.RESTART, task, task.node()));
  }

  /**
   * Returns the command that queues a task for its node's drain, unless it is queued already. The
   * drain takes over any other move of the task, together with its replacement.
   */
  static Optional<Command> drain(Snapshot snapshot, Task task) {
    Optional<Move> earlier = moveOf(snapshot, task);
    if (earlier.filter(Move::isDrain).isPresent()) {
      return Optional.empty();
    }
    Move queued = Move.of(Move.Kind.DRAIN, task, NodeId.NONE);
    Move move = earlier.filter(Move::started).isPresent() ? queued.start() : queued;
    return Optional.of(new Command.Make(put(task, move), move.cause()));
  }

  private static Change put(Task task, Move move) {
    return new Change.PutMove(task.serviceId(), task.slot(), Optional.of(move));
  }

  /** Returns the move that replaces {@code task}, if any. */
  static Optional<Move> moveOf(Snapshot snapshot, Task task) {
    return snapshot
        .slot(task.serviceId(), task.slot())
        .move()
        .filter(move -> move.task().equals(task.id()));
  }

  static boolean isOnlyRunnable(Snapshot snapshot, Task task) {
    return snapshot.tasksIn(task.serviceId(), task.slot()).stream()
        .noneMatch(other -> other.isRunnable() && !other.id().equals(task.id()));
  }

  /** Returns the service's unfinished moves, ordered by slot. */
  public static List<Progress> of(Snapshot snapshot, ServiceId id, Instant now) {
    MoveIndex moves = snapshot.tasksOf(id).moves();
    return snapshot.services().find(id).stream()
        .flatMap(service ->
            Stream.concat(moves.active().entries().stream(), moves.backlog().entries().stream())
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> of(snapshot, service, entry.getKey(), entry.getValue(), now)))
        .toList();
  }

  /** Returns the progress of the slot's move. */
  public static Progress of(Snapshot snapshot, Service service, Slot slot, Move move, Instant now) {
    if (!move.started()) {
      String others =
          TaskMover.isRolling(snapshot, service)
              ? "the rolling update of " + service.name()
              : "other tasks of %s (update parallelism %d)"
                  .formatted(service.name(), TaskMover.policy(service).parallelism());
      return new Progress(slot, move, Phase.QUEUED, "waiting for " + others);
    }
    MovingSlot moving = MovingSlot.of(snapshot, service.id(), slot, move);
    if (moving.replacement().isEmpty()) {
      String error = moving.endedReplacement().map(Task::maskedError).orElse("");
      return new Progress(
          slot,
          move,
          Phase.PENDING,
          withDetail("waiting to retry a replacement that ended", error));
    }
    Task replacement = moving.replacement().get();
    if (!replacement.isDispatched()) {
      return new Progress(
          slot, move, Phase.PENDING, withDetail("waiting for a node", replacement.status().err()));
    }
    boolean oldStops =
        snapshot
                .tasks()
                .find(move.task())
                .filter(old -> !StoppingTasks.isDraining(old))
                .filter(old -> old.occupiesNode() && !EngineOutage.isDownOrReleased(snapshot, old))
                .isPresent()
            && moving.old().isEmpty();
    if (moving.replacementRuns()
        ? oldStops || moving.old().isPresent()
        : oldStops && replacement.isHeld()) {
      return new Progress(slot, move, Phase.STOPPING, "waiting for the old task to stop");
    }
    if (moving.replacementRuns()) {
      boolean delayed =
          now.isBefore(replacement.runningSince().plus(TaskMover.policy(service).delay()));
      return new Progress(
          slot,
          move,
          Phase.MONITORING,
          delayed ? "waiting for the update delay" : "monitoring the new task");
    }
    String goal = replacement.state() == TaskState.STARTING ? "become healthy" : "start";
    String waitingFor =
        "waiting for the new task on %s to %s"
            .formatted(snapshot.nodeName(replacement.node()), goal);
    int failures = replacement.attempt().failures();
    String detail =
        failures > 0 ? TaskPhrase.ATTEMPT.text(failures + 1) : replacement.maskedError();
    return new Progress(slot, move, Phase.STARTING, withDetail(waitingFor, detail));
  }

  private static String withDetail(String text, String detail) {
    return detail.isEmpty() ? text : text + ": " + detail;
  }
}
