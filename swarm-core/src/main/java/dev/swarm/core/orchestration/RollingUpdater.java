package dev.swarm.core.orchestration;

import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.FailureMessages;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Handovers;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StartingWriters;
import dev.swarm.core.store.UpdateProgress;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ServiceRollout;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs the rolling update or rollback of a service, a few slots at a time. Progress is derived
 * from the tasks ({@link UpdateProgress}), so a new leader can resume it.
 */
final class RollingUpdater {
  private final Snapshot snapshot;
  private final Service service;
  private final UpdatePolicy policy;
  private final Instant now;
  private final Plan.Builder plan;
  private final Cause cause;

  RollingUpdater(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    cause =
        UpdateRules.isRollback(service)
            ? new Cause.RolledBack(service.specVersion())
            : new Cause.SpecChanged(service.specVersion());
    policy = UpdateRules.policy(service);
  }

  static void advance(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    if (service.isUpdating()) {
      ServiceTasks tasks = snapshot.tasksOf(service.id());
      new RollingUpdater(snapshot, service, now, plan)
          .proceed(tasks.update(), tasks.slots().size());
    } else {
      beginIfDue(snapshot, service, now, plan);
    }
  }

  /** Begins an update that is due. Other planners leave this to {@link TaskReplacer}. */
  static void beginIfDue(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    if (isDue(snapshot, service) && !service.mode().isJob()) {
      new RollingUpdater(snapshot, service, now, plan)
          .put(UpdateState.UPDATING, "update in progress", Optional.of(now));
    }
  }

  /** Whether the service has tasks to update, and no update runs, is paused or has canaries. */
  static boolean isDue(Snapshot snapshot, Service service) {
    return service.stable().isEmpty()
        && switch (UpdateRules.state(service)) {
          case UPDATING, ROLLBACK_STARTED, PAUSED, ROLLBACK_PAUSED -> false;
          case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED ->
              UpdateRules.hasSlotsToUpdate(snapshot, service);
        };
  }

  private void put(UpdateState state, String message, Optional<Instant> startedAt) {
    UpdateStatus.Builder status =
        service.updateStatus().orElse(UpdateStatus.getDefaultInstance()).toBuilder();
    status.setState(state).setMessage(message);
    startedAt.ifPresent(at -> status.setStartedAt(Durations.toWire(at)).clearCompletedAt());
    if (state == UpdateState.COMPLETED || state == UpdateState.ROLLBACK_COMPLETED) {
      status.setCompletedAt(Durations.toWire(now));
    }
    plan.add(
        new Command.Make(
            new Change.PutService(service.withUpdateStatus(status.build())),
            Cause.Plain.UPDATE_GOES_ON));
  }

  private void proceed(UpdateProgress progress, int slots) {
    plan.wakeAt(progress.nextDeadline(now));
    progress.forEachTaskToStop(
        surplus -> stop(surplus, Cause.Plain.SUPERSEDED), replaced -> stop(replaced, cause));
    Optional<TaskId> overdue = overdueTask();
    if (progress.failures() > policy.maxFailureRatio() * Math.max(1, slots)
        && policy.failureAction() != FailureAction.CONTINUE) {
      fail(progress.lastFailure().map(TaskId::value).orElse(""));
    } else if (overdue.isPresent()) {
      fail(overdue.get().value());
    } else if (progress.isSettled(now)) {
      finish(progress.oldTasksOnDownNodes());
    } else if (policy.parallelism() == 0) {
      replaceAll(progress.next(Integer.MAX_VALUE, now));
    } else {
      // A drain has a deadline, so its moves go first.
      int busy = progress.busy(now) + TaskMover.pacedDrainMoves(snapshot, service);
      replaceAll(progress.next(policy.parallelism() - busy, now));
    }
  }

  /** Returns a new task that has had its time to become ready, if a rollback would follow. */
  private Optional<TaskId> overdueTask() {
    if (policy.failureAction() != FailureAction.ROLLBACK || UpdateRules.isRollback(service)) {
      return Optional.empty();
    }
    UnreadyTask unready = UnreadyTask.first(snapshot, service).orElse(null);
    if (unready == null) {
      return Optional.empty();
    }
    if (now.isBefore(unready.deadline())) {
      plan.wakeAt(unready.deadline());
      return Optional.empty();
    }
    return Optional.of(unready.task().id());
  }

  private void stop(TaskId id, Cause why) {
    Task old = snapshot.tasks().find(id).orElseThrow();
    Instant due = Handovers.dueAt(snapshot, old, policy.monitor());
    if (due.isAfter(now)) {
      plan.wakeAt(due);
    } else {
      plan.add(
          Command.callOff(
              id, TaskState.SHUTDOWN, Handovers.stopCause(snapshot, service, old, why)));
    }
  }

  /**
   * Shuts down {@code absent}, the old tasks on Down nodes. If there are none, completes the
   * update.
   */
  void finish(List<TaskId> absent) {
    if (!absent.isEmpty()) {
      shutDownOnDownNodes(absent);
      return;
    }
    if (snapshot.tasksOf(service.id()).update().failures() == 0) {
      new Rollouts(snapshot, service, now)
          .store(ServiceRollout.Outcome.COMPLETED, Optional.empty())
          .ifPresent(change -> plan.add(new Command.Make(change, Cause.Plain.UPDATE_GOES_ON)));
    }
    if (UpdateRules.isRollback(service)) {
      put(UpdateState.ROLLBACK_COMPLETED, "rollback completed", Optional.empty());
    } else {
      put(UpdateState.COMPLETED, "update completed", Optional.empty());
    }
  }

  /**
   * Creates a replacement task for each replica, except those in a restart delay after a failure.
   */
  void replaceAll(List<Slot> slots) {
    for (Slot slot : slots) {
      if (plan.isFull()) {
        plan.more();
        return;
      }
      replace(slot);
    }
  }

  /**
   * Finishes a global service's update by shutting down old tasks on Down nodes. Those nodes get
   * the new task when they return.
   */
  private void shutDownOnDownNodes(List<TaskId> absent) {
    for (TaskId id : absent) {
      Task old = snapshot.tasks().find(id).orElseThrow();
      if (plan.isFull()) {
        plan.more();
      } else if (TaskReplacementVerdict.of(snapshot, old, service, now)
          instanceof TaskReplacementVerdict.Held(Instant until)) {
        plan.wakeAt(until);
      } else {
        plan.add(Command.callOff(old.id(), TaskState.SHUTDOWN, cause));
      }
    }
  }

  /** Pauses or rolls back the update because the task with ID {@code cause} failed. */
  void fail(String cause) {
    boolean rollback = UpdateRules.isRollback(service);
    rollBackOr(
        cause,
        "",
        obstacle ->
            put(
                rollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED,
                obstacle
                    + (rollback ? "rollback paused" : "update paused")
                    + FailureMessages.dueTo(cause, false),
                Optional.empty()));
  }

  /**
   * Rolls back if the failure action says so and the previous spec is admitted.
   *
   * @param pause called otherwise, with a prefix for its message that explains a rejection
   */
  void rollBackOr(String task, String canaryFailure, Consumer<String> pause) {
    if (policy.failureAction() != FailureAction.ROLLBACK
        || UpdateRules.isRollback(service)
        || service.previous().isEmpty()) {
      pause.accept("");
      return;
    }
    if (StartingWriters.anyIn(snapshot, service)) {
      return; // the task's next report runs this again
    }
    String reason = "update rolled back" + FailureMessages.dueTo(task, false);
    try {
      List<Change> changes =
          ServiceAdmission.rollBack(snapshot, service, reason, canaryFailure, now);
      plan.add(new Command.Draw(new Command.Together(changes), Cause.Plain.UPDATE_GOES_ON));
    } catch (RejectedException e) {
      pause.accept("cannot roll back: " + e.rejection().message() + "; ");
    }
  }

  private void replace(Slot slot) {
    List<Task> tasks = snapshot.tasksIn(service.id(), slot);
    Task last = tasks.getLast();
    boolean failedBefore = last.state().isTerminal() && service.template().isCurrent(last);
    Instant again = failedBefore ? RestartDelay.againAt(last, now) : now;
    if (again.isAfter(now)) {
      plan.wakeAt(again);
      return; // back off after a new task failed
    }
    List<Task> old = tasks.stream().filter(Task::isRunnable).toList();
    if (old.stream()
        .anyMatch(task -> Handovers.dueAt(snapshot, task, policy.monitor()).isAfter(now))) {
      return; // an earlier update's handover ends first, so that no third task runs
    }
    var node = slot instanceof Slot.OnNode onNode ? onNode.node() : NodeId.NONE;
    boolean nothingToStop =
        old.stream().allMatch(task -> task.state().isBefore(TaskState.ASSIGNED));
    if (nothingToStop) {
      plan.add(Command.callOff(UpdateRules.serving(old).id(), TaskState.SHUTDOWN, cause));
    }

    plan.add(
        new Command.Create(
            service.id(),
            slot,
            node,
            ReplacementPolicy.whenPlanned(snapshot, service, slot, policy),
            Attempt.after(false, failedBefore ? RestartDelay.failuresAfter(last, now) : 0, cause),
            false));
  }
}
