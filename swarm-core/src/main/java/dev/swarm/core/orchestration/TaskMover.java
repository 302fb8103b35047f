package dev.swarm.core.orchestration;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Handovers;
import dev.swarm.core.store.MoveIndex;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@linkplain Move moves} of one service under its update order, parallelism and
 * delay. Each step follows from the stored moves and tasks, so a new leader can resume them.
 */
final class TaskMover {
  /** How long a restart waits for a node if it may not stop the old task to make room. */
  static final Duration PLACEMENT_TIMEOUT = Duration.ofMinutes(1);

  private final Snapshot snapshot;
  private final Service service;
  private final UpdatePolicy policy;
  private final MoveIndex moves;
  private final Instant now;
  private final Plan.Builder plan;
  private final TaskReplacer replacer;

  /** The started moves that count towards the update parallelism. */
  private int busy;

  private boolean backlogDropped;
  private @Nullable Boolean schedulerHasWork;

  private TaskMover(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    replacer = new TaskReplacer(snapshot, service.id(), now, plan);
    policy = policy(service);
    moves = snapshot.tasksOf(service.id()).moves();
  }

  /** Adds the next steps to {@code plan}, which must be empty. */
  static void advance(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    new TaskMover(snapshot, service, now, plan).advance();
  }

  private void advance() {
    List<MovingSlot> queuedDrains = new ArrayList<>();
    for (Slot slot : moves.active().keys().stream().sorted().toList()) {
      MovingSlot moving = moving(slot, moves.active().find(slot).orElseThrow());
      if (plan.isFull()) {
        return;
      } else if (moving.move().started()) {
        proceed(moving);
      } else {
        queuedDrains.add(moving);
      }
    }
    if (!plan.isEmpty()) {
      return; // the next pass sees which moves are still busy
    }
    if (service.isUpdating()) {
      busy += snapshot.tasksOf(service.id()).update().busy(now);
    }
    queuedDrains.forEach(this::startDrain);
    if (!isRolling(snapshot, service)) {
      startBacklog();
    }
  }

  static UpdatePolicy policy(Service service) {
    return UpdatePolicy.parse(service.spec().hasUpdate(), service.spec().getUpdate());
  }

  /** Whether a rolling update is replacing the service's outdated tasks, or is about to. */
  static boolean isRolling(Snapshot snapshot, Service service) {
    return service.isUpdating() || RollingUpdater.isDue(snapshot, service);
  }

  /** Returns how many of the service's slots a paced drain has yet to finish. */
  static int pacedDrainMoves(Snapshot snapshot, Service service) {
    int count = 0;
    for (Move move : snapshot.tasksOf(service.id()).moves().active().values()) {
      if (move.isDrain()
          && DrainPolicy.of(snapshot, move.from()).filter(Drain::paced).isPresent()) {
        count++;
      }
    }
    return count;
  }

  private MovingSlot moving(Slot slot, Move move) {
    return MovingSlot.of(snapshot, service.id(), slot, move);
  }

  private Optional<Drain> drain(MovingSlot moving) {
    return DrainPolicy.of(snapshot, moving.move().from()).filter(drain -> moving.move().isDrain());
  }

  private boolean hasFreeCapacity() {
    return policy.parallelism() == 0 || busy < policy.parallelism();
  }

  private void startDrain(MovingSlot moving) {
    if (plan.isFull()) {
      return;
    }
    if (moving.old().isEmpty() || isObsolete(moving, moving.old().get())) {
      clear(moving.slot(), moving.move());
    } else if (hasFreeCapacity()
        || moving.replacement().isPresent()
        || !drain(moving).orElseThrow().paced()) {
      start(moving);
    }
  }

  private void startBacklog() {
    for (Map.Entry<Slot, Move> queued : moves.backlog().entries()) {
      if (plan.isFull() || !hasFreeCapacity()) {
        return;
      }
      MovingSlot moving = moving(queued.getKey(), queued.getValue());
      if (moving.old().isEmpty() || isObsolete(moving, moving.old().get())) {
        clear(moving.slot(), moving.move());
      } else {
        start(moving);
      }
    }
  }

  private void start(MovingSlot moving) {
    Move move = moving.move();
    if (moving.replacement().isEmpty()) {
      // The scheduler chooses for a task with a local volume, because its data decides.
      boolean local =
          Storage.of(service.template().spec()) == Storage.LOCAL
              || (move.kind() == Move.Kind.RESTART
                  && Storage.writtenHostPath(service.spec().getTask()).isPresent())
              || moving
                  .old()
                  .filter(old -> !new VolumeRule(snapshot).homes(old).isEmpty())
                  .isPresent();
      create(moving, local ? NodeId.NONE : move.target(), 0);
    }
    plan.add(
        new Command.Make(
            new Change.PutMove(service.id(), moving.slot(), Optional.of(move.start())),
            move.cause()));
    busy++;
  }

  /** Whether the drain was cancelled, or a node failure or an update decides the task's fate. */
  private boolean isObsolete(MovingSlot moving, Task old) {
    return moving.move().isDrain()
        ? drain(moving).isEmpty()
        : EngineOutage.isDownOrReleased(snapshot, old) || isDueForUpdate(old);
  }

  private boolean isDueForUpdate(Task task) {
    return !service.template().isCurrent(task) && isRolling(snapshot, service);
  }

  private void proceed(MovingSlot moving) {
    if (!moving.move().isDrain() && moving.hasFailed()) {
      fail(moving);
    } else if (moving.old().isPresent()) {
      busy++;
      handOver(moving, moving.old().get());
    } else {
      awaitReplacement(moving);
    }
  }

  /** Advances a move whose old task still runs. */
  private void handOver(MovingSlot moving, Task old) {
    if (moving.replacementRuns()) {
      stop(moving, old);
    } else if (isObsolete(moving, old)) {
      end(moving);
    } else if (mayStillBePlaced(moving)) {
      return;
    } else if (moving.replacement().isEmpty() || moving.replacementLost() || leavesTarget(moving)) {
      if (moving.move().kind() == Move.Kind.REBALANCE || staysWithVolume(moving)) {
        end(moving);
      } else {
        retry(moving);
      }
    } else if (moving.isUnplaceable()) {
      makeRoom(moving, old, moving.replacement().get());
    } else if (ReplacementPolicy.canTakeOver(moving.replacement().get())) {
      stop(moving, old); // the image is pulled; SlotReconciler starts the task after this one stops
    }
  }

  /**
   * Whether the replacement's scheduling error is temporary or out of date. After an election, for
   * example, no node takes tasks until it has registered again.
   */
  private boolean mayStillBePlaced(MovingSlot moving) {
    if (!moving.isUnplaceable()) {
      return false;
    }
    NodeId target = moving.replacement().orElseThrow().node();
    Stream<Node> candidates =
        target.isNone()
            ? snapshot.nodes().stream().filter(Node::isActive)
            : snapshot.nodes().find(target).stream();
    return candidates.anyMatch(TaskMover::isExpectedBack) || schedulerHasWork();
  }

  /** Whether the replacement must give up a target node that cannot take it. */
  private boolean leavesTarget(MovingSlot moving) {
    return moving.missesTarget() && !staysWithVolume(moving);
  }

  private boolean staysWithVolume(MovingSlot moving) {
    return moving.move().kind() == Move.Kind.RESTART
        && Storage.of(service.template().spec()) == Storage.LOCAL;
  }

  /** Whether the node will be either Ready or Down soon. */
  private static boolean isExpectedBack(Node node) {
    return !node.isReady() && !node.isDown() && !node.hostname().isEmpty();
  }

  private boolean schedulerHasWork() {
    if (schedulerHasWork == null) {
      schedulerHasWork =
          Scheduler.reconcile(snapshot, service.id(), now).commands().stream()
              .anyMatch(command ->
                  command instanceof Command.Make(Change.AssignTask change, Cause cause));
    }
    return schedulerHasWork;
  }

  /** Decides whether to stop the old task although no node can take its replacement. */
  private void makeRoom(MovingSlot moving, Task old, Task replacement) {
    if (moving.move().isDrain()) {
      if (drain(moving).orElseThrow().stopUnplaceable()
          && DrainPolicy.onlyUnplaceableLeft(snapshot, old.node())) {
        stop(moving, old);
      }
      return;
    }
    Instant timeout = replacement.meta().createdAt().plus(PLACEMENT_TIMEOUT);
    if (ReplacementPolicy.mustMakeRoom(
        service, old, snapshot.nodes().get(old.node()), replacement)) {
      stop(moving, old);
    } else if (now.isBefore(timeout)) {
      plan.wakeAt(timeout);
    } else {
      fail(moving);
    }
  }

  /** Advances a move whose old task has ended or is stopping. */
  private void awaitReplacement(MovingSlot moving) {
    Optional<Drain> drain = drain(moving).filter(found -> !found.isOverdue(now));
    boolean unplaceable = moving.isUnplaceable() && !mayStillBePlaced(moving);
    boolean abandoned =
        moving.move().isDrain()
            ? drain.isEmpty() || (drain.get().stopUnplaceable() && unplaceable)
            : moving.replacementLost();
    drain.ifPresent(found -> plan.wakeAt(found.deadline()));
    if (unplaceable && leavesTarget(moving)) {
      retry(moving);
    } else if (abandoned || !snapshot.tasksOf(service.id()).runnable().contains(moving.slot())) {
      end(moving);
    } else if (moving.replacementRuns()) {
      monitor(moving, moving.replacement().orElseThrow().runningSince());
    } else {
      busy++;
    }
  }

  private void monitor(MovingSlot moving, Instant runningSince) {
    Instant delayed = runningSince.plus(policy.delay());
    Instant monitored = runningSince.plus(policy.monitor());
    if (!policy.delay().isZero() && now.isBefore(delayed)) {
      busy++;
      plan.wakeAt(delayed);
    } else if (!moving.move().isDrain() && now.isBefore(monitored)) {
      plan.wakeAt(monitored);
    } else {
      end(moving);
    }
  }

  /** Creates another replacement, for any node, after the restart backoff of a failed one. */
  private void retry(MovingSlot moving) {
    Optional<Task> failed =
        moving
            .endedReplacement()
            .filter(
                task -> moving.hasFailed() && service.at(task.slot()).template().isCurrent(task));
    Instant due = failed.map(task -> RestartDelay.againAt(task, now)).orElse(now);
    if (due.isAfter(now)) {
      plan.wakeAt(due);
      return;
    }
    moving.replacement().ifPresent(this::cancel);
    create(
        moving, NodeId.NONE, failed.map(task -> RestartDelay.failuresAfter(task, now)).orElse(0));
  }

  private void create(MovingSlot moving, NodeId target, int failures) {
    Command create =
        new Command.Create(
            service.id(),
            moving.slot(),
            moving.slot() instanceof Slot.OnNode(NodeId node) ? node : target,
            moving.old().isPresent()
                ? ReplacementPolicy.whenPlanned(snapshot, service, moving.slot(), policy)
                : TaskState.READY,
            Attempt.after(false, failures, moving.move().cause()),
            false);
    replacer.replace(moving.slot(), List.of(create));
  }

  private void stop(MovingSlot moving, Task old) {
    Instant due = Handovers.dueAt(snapshot, old, policy.monitor());
    if (due.isAfter(now)) {
      plan.wakeAt(due);
      return;
    }
    Cause cause = Handovers.stopCause(snapshot, service, old, moving.move().cause());
    plan.add(Command.callOff(old.id(), TaskState.SHUTDOWN, cause));
  }

  private void cancel(Task replacement) {
    plan.add(Command.callOff(replacement.id(), TaskState.SHUTDOWN, Cause.Plain.MOVE_CANCELLED));
  }

  /** Ends a failed move and, unless the failure action is continue, the moves queued after it. */
  private void fail(MovingSlot moving) {
    if (policy.failureAction() != FailureAction.CONTINUE && !backlogDropped) {
      backlogDropped = true;
      for (Map.Entry<Slot, Move> queued : moves.backlog().entries()) {
        if (plan.isFull()) {
          return; // the failed move stays, so that the next pass drops the rest
        }
        clear(queued.getKey(), queued.getValue());
      }
    }
    end(moving);
  }

  /**
   * Ends a started move. If the old task stays, the replacement goes, unless an update needs it.
   */
  private void end(MovingSlot moving) {
    moving
        .old()
        .flatMap(old ->
            moving.replacement().filter(task -> !isDueForUpdate(old) || isDueForUpdate(task)))
        .ifPresent(this::cancel);
    clear(moving.slot(), moving.move());
  }

  private void clear(Slot slot, Move move) {
    plan.add(
        new Command.Make(new Change.PutMove(service.id(), slot, Optional.empty()), move.cause()));
  }
}
