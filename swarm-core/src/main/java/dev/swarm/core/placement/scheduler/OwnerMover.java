package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Moves an owner whose node cannot run one of its sidecars to a node that can run them all. The
 * owner may have been placed before the sidecar was created or changed, or before its data moved.
 */
record OwnerMover(Snapshot snapshot, Instant now, Plan.Builder plan) {
  /** The pause after a move that failed or did not help. */
  static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  /** Returns whether a move was planned. In a chain of sidecars, the first owner moves. */
  boolean move(Task joined) {
    Task owner = joined;
    for (Optional<Task> next = Optional.of(joined);
        next.isPresent();
        next = Sidecars.joinedTask(snapshot, owner)) {
      owner = next.get();
    }
    Service service = snapshot.services().get(owner.serviceId());
    if (service == null || !isMovable(service, owner)) {
      return false;
    }
    Task newest = snapshot.tasksIn(service.id(), owner.slot()).getLast();
    Instant retry = newest.meta().createdAt().plus(RETRY_AFTER);
    boolean tried =
        !newest.id().equals(owner.id()) || owner.attempt().cause() == Cause.Plain.REBALANCED;
    if (tried && now.isBefore(retry)) {
      plan.wakeAt(retry);
      return false;
    }
    NodeId target = choose(service, owner);
    if (target.isNone() || target.equals(owner.node())) {
      return false;
    }
    Move move = Move.of(Move.Kind.REBALANCE, owner, target);
    plan.add(
        new Command.Make(
            new Change.PutMove(service.id(), owner.slot(), Optional.of(move)), move.cause()));
    return true;
  }

  /** Any other replacement of the task is placed with its sidecars anyway. */
  private boolean isMovable(Service service, Task owner) {
    return service.mode() instanceof ServiceMode.Replicated
        && !Sidecars.isSidecar(owner)
        && !owner.isHeld()
        && service.at(owner.slot()).template().isCurrent(owner)
        && snapshot.slot(service.id(), owner.slot()).move().isEmpty()
        && snapshot.tasksIn(service.id(), owner.slot()).stream().filter(Task::isRunnable).count()
            == 1;
  }

  /** The trial has the ID of the task that it replaces, so that it does not wait for that task. */
  private NodeId choose(Service service, Task owner) {
    Slot slot = owner.slot();
    Task trial =
        new Task(
            owner.id(),
            Meta.NONE.touched(snapshot.index(), now.toEpochMilli()),
            AnonymousVolumeRule.template(snapshot, service.at(slot), slot),
            slot,
            NodeId.NONE,
            TaskState.READY,
            TaskStatus.of(TaskState.PENDING, now, ""));
    for (Command command : Scheduler.dryRun(snapshot, service, List.of(trial), now).commands()) {
      if (command instanceof Command.Make(Change.AssignTask assign, Cause _)) {
        return assign.node();
      }
    }
    return NodeId.NONE;
  }
}
