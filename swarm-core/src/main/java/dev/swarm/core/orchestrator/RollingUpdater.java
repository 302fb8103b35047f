package dev.swarm.core.orchestrator;

import dev.swarm.core.allocator.VirtualIps;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.plan.Command;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.RestartPolicy;
import dev.swarm.core.spec.UpdatePolicy;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Performs the rolling update or rollback of a service, a few slots at a time. Progress is derived
 * from the tasks, so a new leader can resume it.
 */
final class RollingUpdater {
  private final Snapshot snapshot;
  private final Service service;
  private final UpdatePolicy policy;
  private final Instant now;
  private final Plan.Builder plan;
  private final Cause cause;

  private RollingUpdater(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    cause =
        isRollback(service)
            ? new Cause.RolledBack(service.specVersion())
            : new Cause.SpecChanged(service.specVersion());
    policy =
        isRollback(service)
            ? UpdatePolicy.parse(service.spec().hasRollback(), service.spec().getRollback())
            : UpdatePolicy.parse(service.spec().hasUpdate(), service.spec().getUpdate());
  }

  private static UpdateState stateOf(Service service) {
    return service.updateStatus().map(UpdateStatus::getState).orElse(UpdateState.UNKNOWN);
  }

  private static boolean isRollback(Service service) {
    return switch (stateOf(service)) {
      case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
      default -> false;
    };
  }

  static void advance(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    switch (stateOf(service)) {
      case PAUSED, ROLLBACK_PAUSED -> {}
      case UPDATING, ROLLBACK_STARTED ->
          new RollingUpdater(snapshot, service, now, plan).proceed(tasks);
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED -> {
        if (!tasks.outdated().isEmpty()) {
          new RollingUpdater(snapshot, service, now, plan).begin();
        }
      }
    }
  }

  private void begin() {
    put(UpdateState.UPDATING, "update in progress", Optional.of(now));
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

  private void proceed(ServiceTasks tasks) {
    List<Slot> waiting = new ArrayList<>();
    List<Slot> again = new ArrayList<>();
    List<Task> absent = new ArrayList<>();
    int busy = 0;
    int failed = 0;
    boolean settled = true;
    Optional<String> lastFailure = Optional.empty();
    for (Slot slot : tasks.slots().keys().stream().sorted().toList()) {
      SlotProgress slotProgress = progressOf(slot);
      plan.wakeAt(slotProgress.wakeAt());
      boolean unreachable = slotProgress.old().stream().anyMatch(this::isOnDownNode);
      if (!unreachable) {
        stopOld(slotProgress);
      }
      if (slotProgress.failure().isPresent()) {
        failed++;
        lastFailure = slotProgress.failure();
      }
      if (slot instanceof Slot.OnNode(NodeId node) && snapshot.down().contains(node)) {
        absent.addAll(slotProgress.old());
        continue;
      }
      settled &= slotProgress.settled();
      if (slotProgress.busy()) {
        busy++;
      } else if (unreachable) {
        settled = false; // an update must not cut short a task's wait for its node
      } else if (slotProgress.outdated()) {
        (slotProgress.failure().isPresent() ? again : waiting).add(slot);
      }
    }
    // Try every slot before retrying a failed one, to tell a widespread failure from a single one.
    waiting.addAll(again);
    int total = Math.max(1, tasks.slots().size());
    if (failed > policy.maxFailureRatio() * total
        && policy.failureAction() != FailureAction.CONTINUE) {
      fail(lastFailure.orElse(""));
      return;
    }
    if (waiting.isEmpty() && busy == 0 && settled) {
      if (!absent.isEmpty()) {
        shutDownOnDownNodes(absent);
        return;
      }
      boolean rollback = isRollback(service);
      put(
          rollback ? UpdateState.ROLLBACK_COMPLETED : UpdateState.COMPLETED,
          rollback ? "rollback completed" : "update completed",
          Optional.empty());
      return;
    }
    int room = policy.parallelism() == 0 ? waiting.size() : policy.parallelism() - busy;
    for (Slot slot : waiting.subList(0, Math.clamp(room, 0, waiting.size()))) {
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
  private void shutDownOnDownNodes(List<Task> absent) {
    for (Task old : absent) {
      if (plan.isFull()) {
        plan.more();
      } else if (TaskDisposition.of(snapshot, old, service, now)
          instanceof TaskDisposition.Held(Instant until)) {
        plan.wakeAt(until);
      } else {
        plan.add(Command.callOff(old.id(), TaskState.SHUTDOWN, cause));
      }
    }
  }

  private boolean isOnDownNode(Task task) {
    return snapshot.down().contains(task.node());
  }

  private void fail(String cause) {
    if (policy.failureAction() == FailureAction.ROLLBACK
        && !isRollback(service)
        && service.previous().isPresent()) {
      rollBack(cause);
      return;
    }
    boolean rollback = isRollback(service);
    put(
        rollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED,
        (rollback ? "rollback" : "update")
            + " paused due to failure or early termination of task "
            + cause,
        Optional.empty());
  }

  private void rollBack(String cause) {
    Service back =
        service.withSpec(
            service.previous().orElseThrow(),
            VirtualIps.assign(
                snapshot,
                service.previous().orElseThrow(),
                RollbackEndpointBuilder.forSpec(
                    service.endpoint(), service.previous().orElseThrow())),
            snapshot.index() + 1,
            Optional.empty());
    UpdateStatus status =
        UpdateStatus.newBuilder()
            .setState(UpdateState.ROLLBACK_STARTED)
            .setMessage("update rolled back due to failure or early termination of task " + cause)
            .setStartedAt(Durations.toWire(now))
            .build();
    plan.add(
        new Command.Make(
            new Change.PutService(back.withUpdateStatus(status)), Cause.Plain.UPDATE_GOES_ON));
  }

  /**
   * The update progress of one slot.
   *
   * @param old the runnable tasks with an old spec
   * @param made the runnable task with the new spec, if any
   * @param busy whether the slot is being replaced or is still in the update delay
   * @param settled whether the new task has passed the monitor period
   * @param failure the ID of a new task that failed during the monitor period
   * @param wakeAt when the progress changes without a status report
   */
  private record SlotProgress(
      List<Task> old,
      Optional<Task> made,
      boolean busy,
      boolean settled,
      Optional<String> failure,
      Instant wakeAt) {
    /** Whether the slot has an old task and no new one yet. */
    boolean outdated() {
      return !old.isEmpty() && made.isEmpty();
    }
  }

  private SlotProgress progressOf(Slot slot) {
    List<Task> outdated = new ArrayList<>();
    Optional<Task> made = Optional.empty();
    Optional<String> failure = Optional.empty();
    Instant failedAt = Instant.MIN;
    boolean isFresh = false;
    for (Task task : snapshot.tasksIn(service.id(), slot)) {
      boolean current = service.template().isCurrent(task);
      if (current && failedWhileMonitored(task)) {
        failure = Optional.of(task.id().value());
        failedAt = task.endedAt();
      }
      if (!task.isRunnable() || (current && task.state().isTerminal())) {
        continue; // a new task that ended replaces nothing
      }
      if (current) {
        made = Optional.of(task);
        isFresh = !task.meta().createdAt().isBefore(startedAt());
      } else {
        outdated.add(task);
      }
    }
    Optional<Task> fresh = made;
    Instant next = failure.isPresent() ? failedAt.plus(policy.delay()) : Instant.MIN;
    if (made.isEmpty()) {
      return until(next, new SlotProgress(outdated, fresh, false, true, failure, Instant.MAX));
    }
    Task task = made.get();
    if (!outdated.isEmpty()) {
      return new SlotProgress(outdated, fresh, true, false, failure, Instant.MAX);
    }
    if (!isFresh) { // it ran the wanted spec before this update
      return new SlotProgress(outdated, fresh, false, true, failure, Instant.MAX);
    }
    if (task.attempt().restart()) {
      // A restart: the outcome of this update's first task in the slot is already counted.
      return until(next, new SlotProgress(outdated, fresh, false, true, failure, Instant.MAX));
    }
    if (task.state() != TaskState.RUNNING) {
      return new SlotProgress(outdated, fresh, true, false, failure, Instant.MAX);
    }
    Instant running = task.runningSince();
    Instant watched = running.plus(policy.monitor());
    boolean settled = !watched.isAfter(now);
    return until(
        running.plus(policy.delay()),
        new SlotProgress(
            outdated, fresh, false, settled, failure, settled ? Instant.MAX : watched));
  }

  /** Marks the slot's progress as busy until {@code delayed}. */
  private SlotProgress until(Instant delayed, SlotProgress then) {
    if (!delayed.isAfter(now)) {
      return then;
    }
    Instant wakeAt = delayed.isBefore(then.wakeAt()) ? delayed : then.wakeAt();
    return new SlotProgress(then.old(), then.made(), true, then.settled(), then.failure(), wakeAt);
  }

  private Instant startedAt() {
    return service
        .updateStatus()
        .map(status -> Durations.toJava(status.getStartedAt()).minusMillis(1))
        .orElse(Instant.MAX);
  }

  // The monitor period starts when the task runs; a failure before that always counts.
  private boolean failedWhileMonitored(Task task) {
    return failed(service, task)
        && !task.meta().createdAt().isBefore(startedAt())
        && (!task.attempt().hasRun() || task.attempt().ranFor().compareTo(policy.monitor()) < 0);
  }

  /**
   * Whether a task created by an update failed. A successful exit also counts if the restart
   * condition is "any", because such a task should keep running.
   */
  static boolean failed(Service service, Task task) {
    if (task.attempt().restart() || !service.template().isCurrent(task)) {
      return false;
    }
    return switch (task.state()) {
      case FAILED, REJECTED -> true;
      case COMPLETE ->
          service.template().policy().restart().condition() == RestartPolicy.Condition.ANY;
      case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING -> false;
      case SHUTDOWN, REMOVE, ORPHANED -> false;
    };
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
    var node = slot instanceof Slot.OnNode onNode ? onNode.node() : NodeId.NONE;
    boolean nothingToStop =
        old.stream().allMatch(task -> task.state().isBefore(TaskState.ASSIGNED));
    if (nothingToStop) {
      plan.add(Command.callOff(serving(old).id(), TaskState.SHUTDOWN, cause));
    }
    boolean startsAtOnce =
        policy.startFirst()
            || (nothingToStop && !ReplacementStartGate.isPending(snapshot, service.id(), slot));
    plan.add(
        new Command.Create(
            service.id(),
            slot,
            node,
            startsAtOnce ? TaskState.RUNNING : TaskState.READY,
            Attempt.after(false, failedBefore ? RestartDelay.failuresAfter(last, now) : 0, cause),
            false));
  }

  /**
   * Stops a slot's surplus old tasks immediately, and the last one once its replacement is ready.
   */
  private void stopOld(SlotProgress slotProgress) {
    List<Task> old = slotProgress.old();
    if (old.isEmpty()) {
      return;
    }
    Task serving = serving(old);
    old.stream()
        .filter(task -> task != serving)
        .forEach(
            task ->
                plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, Cause.Plain.SUPERSEDED)));
    slotProgress.made().ifPresent(made -> handOver(serving, made));
  }

  /** Returns the old task that serves the slot: the newest running one, or else the oldest. */
  private static Task serving(List<Task> old) {
    return old.stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .reduce((older, newer) -> newer)
        .orElseGet(old::getFirst);
  }

  /**
   * Stops the old task when the new one is ready. With start-first, the new task must be running.
   * With stop-first, it must be prepared (image pulled), or be unschedulable, since the old task
   * may hold its resources.
   */
  private void handOver(Task old, Task made) {
    // A held task was created under stop-first, and starts only after the old task has stopped.
    boolean startsFirst = policy.startFirst() && made.desired() == TaskState.RUNNING;
    boolean ready =
        startsFirst ? made.state() == TaskState.RUNNING : !made.state().isBefore(TaskState.READY);
    boolean stuck = made.state() == TaskState.PENDING && !made.status().err().isEmpty();
    if ((ready || (stuck && !startsFirst)) && old.isRunnable()) {
      plan.add(Command.callOff(old.id(), TaskState.SHUTDOWN, cause));
    }
  }
}
