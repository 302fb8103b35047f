package dev.swarm.core.orchestration;

import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.job.RestoredJobs;
import dev.swarm.core.store.NodeTaskLimit;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reconciles one slot (a numbered replica, or a global service on one node): replaces tasks that
 * ended or must leave their node, starts delayed replacements, and prunes the task history.
 */
public final class SlotReconciler {

  private final Snapshot snapshot;
  private final ServiceId serviceId;
  private final Slot slot;
  private final Instant now;
  private final Plan.Builder plan = Plan.builder();

  private SlotReconciler(Snapshot snapshot, ServiceId serviceId, Slot slot, Instant now) {
    this.snapshot = snapshot;
    this.serviceId = serviceId;
    this.slot = slot;
    this.now = now;
  }

  public static Plan reconcile(Snapshot snapshot, ServiceId service, Slot slot, Instant now) {
    return new SlotReconciler(snapshot, service, slot, now).reconcile();
  }

  /** Returns a new task for a slot whose task has exited and would not restart by itself. */
  public static Optional<Command.Create> startAgain(
      Snapshot snapshot, Service service, Slot slot, Instant now) {
    NodeId node = slot instanceof Slot.OnNode(NodeId id) ? id : NodeId.NONE;
    boolean wanted =
        node.isNone()
            || new SlotReconciler(snapshot, service.id(), slot, now)
                .isWantedOn(service.at(slot), node);
    return wanted
            && !snapshot.tasksOf(service.id()).runnable().contains(slot)
            && isFinished(snapshot, service, slot)
        ? Optional.of(
            new Command.Create(
                service.id(),
                slot,
                node,
                ReplacementPolicy.whenVacant(snapshot, service, slot),
                Cause.Plain.RESTARTED))
        : Optional.empty();
  }

  private Plan reconcile() {
    List<Task> tasks = snapshot.tasksIn(serviceId, slot);
    if (serviceId.isNone()) {
      tasks.stream()
          .filter(this::isLeftBehind)
          .forEach(t -> plan.add(Command.remove(t.id(), Cause.Plain.LEFT_BEHIND)));
      return plan.build();
    }
    Optional<Service> service = snapshot.services().find(serviceId).map(found -> found.at(slot));
    if (service.isEmpty()) {
      tasks.forEach(
          task -> TaskRemovalPlanner.add(snapshot, task, Cause.Plain.SERVICE_REMOVED, plan));
      return plan.build();
    }
    if (tasks.size() == 1 && isSettled(service.get(), tasks.getFirst())) {
      return Plan.NOTHING; // fast path for the common case; there may be a million slots
    }
    superviseRunnable(service.get(), tasks);
    if (plan.isEmpty()) {
      startHeld(service.get(), tasks);
    }
    pruneHistory(service.get(), tasks);
    return plan.build();
  }

  private boolean isSettled(Service service, Task task) {
    return task.isRunnable()
        && task.desired() != TaskState.READY
        && !Sidecars.isSidecar(task)
        && !JobReconciler.isOfEarlierRun(service, task)
        && TaskReplacementVerdict.of(snapshot, task, service, now)
            instanceof TaskReplacementVerdict.Stays;
  }

  /**
   * Whether a standalone container's network attachment task must be deleted because no detach
   * request will come. True if the node is gone, the task is orphaned, or the task has ended and
   * its node is not a Docker Engine node.
   */
  private boolean isLeftBehind(Task task) {
    Node node = snapshot.nodes().get(task.node());
    return node == null
        || task.state() == TaskState.ORPHANED
        || (task.state().isTerminal() && !node.carriesOverlaysByGossip());
  }

  private void superviseRunnable(Service service, List<Task> tasks) {
    List<Task> runnable = new ArrayList<>();
    for (Task task : tasks) {
      if (JobReconciler.isOfEarlierRun(service, task)) {
        endEarlierRun(task);
      } else if (task.isRunnable()) {
        runnable.add(task);
      }
    }
    if (runnable.size() > 1) {
      new Failover(snapshot, service, now, plan).resolve(runnable);
      if (!plan.isEmpty()) {
        return; // the shutdown queues this slot again
      }
    }
    List<Task> staying = new ArrayList<>();
    Optional<Task> ended = Optional.empty();
    Optional<Task> left = Optional.empty();
    Cause because = Cause.Plain.NONE;
    for (Task task : runnable) {
      switch (TaskReplacementVerdict.of(snapshot, task, service, now)) {
        case TaskReplacementVerdict.Stays stays -> staying.add(task);
        case TaskReplacementVerdict.StrandedOnDownNode node -> {
          staying.add(task);
          snapshot
              .nodes()
              .find(task.node())
              .map(DrainPolicy::waitsUntil)
              .filter(now::isBefore)
              .ifPresent(plan::wakeAt);
        }
        case TaskReplacementVerdict.Held(Instant until) -> {
          staying.add(task);
          plan.wakeAt(until);
        }
        case TaskReplacementVerdict.Draining(Instant deadline) -> {
          // A later task is itself a replacement. It is moved once it has taken over.
          if (staying.isEmpty()) {
            TaskMoves.drain(snapshot, task).ifPresent(plan::add);
          }
          staying.add(task);
          plan.wakeAt(deadline);
        }
        case TaskReplacementVerdict.Ended(Cause how) -> {
          plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, how));
          ended = Optional.of(task);
        }
        case TaskReplacementVerdict.Evicted(Cause why) -> {
          plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, why));
          left = Optional.of(task);
          because = why;
        }
      }
    }
    if (plan.isEmpty()) {
      SidecarSlots.secondTask(snapshot, service, slot, staying)
          .ifPresent(create ->
              new TaskReplacer(snapshot, serviceId, now, plan).replace(slot, List.of(create)));
    }
    if (!staying.isEmpty() || JobRuns.isIdle(snapshot, service)) {
      return;
    }
    switch (slot) {
      case Slot.Replica _ -> {
        if (left.isPresent()) {
          replace(service, left.get(), NodeId.NONE, because);
        } else if (ended.isPresent()) {
          restart(service, ended.get(), NodeId.NONE);
        }
      }
      case Slot.OnNode onNode -> superviseNode(service, onNode.node(), tasks, ended);
    }
  }

  /**
   * Handles a task of an earlier job run: keeps it as history if it ended, and otherwise removes
   * it.
   */
  private void endEarlierRun(Task task) {
    TaskState wanted = task.state().isTerminal() ? TaskState.SHUTDOWN : TaskState.REMOVE;
    if (task.desired().isBefore(wanted)) {
      plan.add(Command.callOff(task.id(), wanted, Cause.Plain.NEW_RUN));
    }
  }

  private void superviseNode(
      Service service, NodeId nodeId, List<Task> tasks, Optional<Task> ended) {
    if (!service.mode().isGlobal() || !isWantedOn(service, nodeId)) {
      return;
    }
    if (ended.isPresent()) {
      restart(service, ended.get(), nodeId);
    } else if (!isFinished(snapshot, service, slot) && !RestoredJobs.skips(service, nodeId)) {
      if (tasks.isEmpty()) {
        plan.add(
            new Command.Create(
                serviceId, slot, nodeId, service.template().goal(), Cause.Plain.ASKED_FOR));
      } else {
        replace(service, tasks.getLast(), nodeId, Cause.Plain.ASKED_FOR);
      }
    }
  }

  private boolean isWantedOn(Service service, NodeId nodeId) {
    Node node = snapshot.nodes().get(nodeId);
    return node != null
        && !node.isDown()
        && (node.isActive() || service.isSystem())
        && Filters.select(node, service.template().policy())
        && Neighbors.of(snapshot, service).allow(nodeId)
        && SidecarSlots.hasOwnerOn(snapshot, service, nodeId);
  }

  private void restart(Service service, Task ended, NodeId node) {
    if (!service.template().isCurrent(ended)) {
      replace(
          service,
          ended,
          node,
          new Cause.SpecChanged(service.specVersion())); // the old spec's failures do not count
      return;
    }
    RestartPolicy policy = service.template().policy().restart();
    if (!shouldRestart(snapshot, service, ended)) {
      return;
    }
    int failures = RestartDelay.failuresAfter(ended, now);
    boolean delayed = !RestartDelay.isNone(policy, failures);

    boolean failedEarly = ended.state() == TaskState.REJECTED || ended.desired() == TaskState.READY;
    plan.add(
        new Command.Create(
            serviceId,
            slot,
            node,
            delayed ? TaskState.READY : ReplacementPolicy.whenLost(snapshot, service, slot),
            Attempt.after(true, failures, TaskReplacementVerdict.end(ended)),
            delayed && failedEarly));
  }

  private void replace(Service service, Task old, NodeId node, Cause cause) {
    new TaskReplacer(snapshot, serviceId, now, plan)
        .replace(slot, List.of(replacement(snapshot, service, old, node, cause, now)));
  }

  /** Builds the replacement for a task that was evicted or runs an old spec. */
  static Command.Create replacement(
      Snapshot snapshot, Service service, Task old, NodeId node, Cause cause, Instant now) {
    boolean alike = service.template().isCurrent(old);
    int failures = alike ? RestartDelay.failuresAfter(old, now) : 0;

    return new Command.Create(
        service.id(),
        old.slot(),
        node,
        ReplacementPolicy.whenLost(snapshot, service, old.slot()),
        Attempt.after(false, failures, cause),
        false);
  }

  /** Whether the restart policy allows another task after {@code ended}. */
  static boolean shouldRestart(Snapshot snapshot, Service service, Task ended) {
    if (TaskReason.of(ended) == TaskReason.Plain.OUTCOME_UNKNOWN) {
      return false;
    }
    if (TaskReason.of(ended) == TaskReason.Plain.OWNER_ENDED) {
      return true;
    }
    List<Instant> restarts =
        snapshot.slot(service.id(), ended.slot()).restartsOf(service.template().specVersion());
    return service
        .template()
        .policy()
        .restart()
        .shouldRestart(ended.state() == TaskState.COMPLETE, restarts, ended.endedAt());
  }

  /**
   * Starts replacement tasks that wait in READY, once the restart delay is over and the old tasks
   * have stopped or the wait for them has ended.
   */
  private void startHeld(Service service, List<Task> tasks) {
    for (int i = 0; i < tasks.size(); i++) {
      Task held = tasks.get(i);
      if (!held.isHeld()) {
        continue;
      }
      if (tasks.subList(0, i).stream().anyMatch(Task::isRunnable)) {
        return; // an update in progress stops it first, see RollingUpdater
      }
      Instant startAt =
          ReplacementPolicy.startAt(
              snapshot,
              service,
              held,
              (old, since) -> Failover.afterNodeLoss(snapshot, service, old, since));
      if (startAt.isAfter(now)) {
        plan.wakeAt(startAt);
      } else {
        plan.add(start(held));
      }
    }
  }

  private Command start(Task held) {
    TaskState goal = held.template().goal();
    return held.state() == TaskState.NEW
        ? Command.release(held.id(), goal, now)
        : Command.start(held.id(), goal);
  }

  private void pruneHistory(Service service, List<Task> tasks) {
    tasks.stream()
        .filter(SlotReconciler::isDisposable)
        .filter(task -> !AccessLogHistory.keepsAfterShortDrain(snapshot, task, tasks))
        .forEach(task -> {
          Cause why =
              task.desired() == TaskState.REMOVE ? Cause.Plain.LET_GO : Cause.Plain.CALLED_OFF;
          TaskRemovalPlanner.add(snapshot, task, why, plan);
        });
    long limit = isHistoryFull(tasks) ? 0 : historyLimit(snapshot.cluster());
    long surplus = limit < 0 ? 0 : tasks.size() - Math.max(limit, 0);
    Optional<Task> evidence = newestUpdateFailure(service, tasks);
    Optional<Task> word = decidingTask(service, tasks);
    // The newest task is kept regardless of the limit: it records whether the slot is finished.
    for (Task task : tasks.subList(0, Math.max(0, tasks.size() - 1))) {
      if (surplus <= 0) {
        return;
      }
      if (evidence.filter(kept -> kept == task).isPresent()
          || word.filter(kept -> kept == task).isPresent()
          || AccessLogHistory.keeps(task, tasks)
          || StoppingTasks.failedToStop(task, tasks.getLast())) {
        continue;
      }
      if (task.isDead() && !isDisposable(task)) {
        plan.add(Command.remove(task.id(), new Cause.HistoryFull(limit)));
        surplus--;
      }
    }
  }

  /**
   * Whether the managers, or the node of the slot's oldest task, lack the memory for history. Only
   * a slot that changes anyway gives up its history, because nothing wakes the others.
   */
  private boolean isHistoryFull(List<Task> tasks) {
    return !plan.isEmpty()
        && tasks.size() > 1
        && (TaskLimit.isHistoryFull(snapshot)
            || NodeTaskLimit.isHistoryFull(snapshot, tasks.getFirst().node()));
  }

  /** Whether the task is marked for removal, or was cancelled before it was assigned. */
  private static boolean isDisposable(Task task) {
    return task.desired() == TaskState.REMOVE
        || (!task.isRunnable() && task.state().isBefore(TaskState.ASSIGNED));
  }

  /**
   * During a rolling update, returns the replica's newest {@linkplain UpdateRules#failed failed}
   * task, which must be kept for the update's failure count.
   */
  private static Optional<Task> newestUpdateFailure(Service service, List<Task> tasks) {
    boolean updating = service.isUpdating() || service.stable().isPresent();
    return tasks.stream()
        .filter(task -> updating)
        .filter(task -> UpdateRules.failed(service, task))
        .reduce((older, newer) -> newer);
  }

  /** Returns how many tasks each replica keeps in its history; a negative value means no limit. */
  static long historyLimit(Optional<Cluster> cluster) {
    return cluster
        .filter(found -> found.object().getSpec().hasOrchestration())
        .map(c -> c.object().getSpec().getOrchestration().getTaskHistoryRetentionLimit())
        .orElse((long) Defaults.TASK_HISTORY_LIMIT);
  }

  /**
   * Returns the task whose exit decides whether a replica is restarted: the newest task if it has
   * the current spec or, after a rollback, the old task that outlived the update.
   */
  private static Optional<Task> decidingTask(Service service, List<Task> all) {
    List<Task> tasks = SlotAttempts.withoutAbandoned(all);
    for (Task task : tasks.reversed()) {
      boolean newest = task == tasks.getLast();
      if (service.template().isCurrent(task)
          && (newest || task.meta().version() >= service.specVersion())) {
        return Optional.of(task);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a replica's last task ended and the restart policy allows no replacement. The policy is
   * evaluated at the task's end time, so the result does not change as the policy's restart window
   * moves.
   */
  static boolean isFinished(Snapshot snapshot, Service whole, Slot slot) {
    Service service = whole.at(slot);
    Optional<Task> word = decidingTask(service, snapshot.tasksIn(service.id(), slot));
    if (word.isEmpty()) {
      return false;
    }
    Task last = word.get();
    boolean byItself =
        switch (last.state()) {
          case COMPLETE, FAILED, REJECTED -> last.desired() != TaskState.REMOVE;
          default -> false;
        };
    return byItself && !shouldRestart(snapshot, service, last);
  }
}
