package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A reference for {@link RollingUpdater} that uses no index and visits every slot on each pass. */
final class FullScanUpdater {
  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final UpdatePolicy policy;
  private final Plan.Builder plan = Plan.builder();

  private final List<Slot> waiting = new ArrayList<>();
  private final List<Slot> retrying = new ArrayList<>();
  private final List<TaskId> absent = new ArrayList<>();
  private final List<TaskId> failures = new ArrayList<>();
  private int busy;
  private boolean settled = true;

  private FullScanUpdater(Snapshot snapshot, Service service, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    policy = UpdateRules.policy(service);
  }

  /** Plans the next step of a service that is being updated. */
  static Plan plan(Snapshot snapshot, Service service, Instant now) {
    return new FullScanUpdater(snapshot, service, now).plan();
  }

  private Plan plan() {
    List<Slot> slots = snapshot.tasksOf(service.id()).slots().keys().stream().sorted().toList();
    slots.forEach(this::visit);
    waiting.addAll(retrying);
    RollingUpdater actions = new RollingUpdater(snapshot, service, now, plan);
    if (failures.size() > policy.maxFailureRatio() * Math.max(1, slots.size())
        && policy.failureAction() != FailureAction.CONTINUE) {
      actions.fail(failures.getLast().value());
    } else if (waiting.isEmpty() && busy == 0 && settled) {
      actions.finish(absent);
    } else {
      int room = policy.parallelism() == 0 ? waiting.size() : policy.parallelism() - busy;
      actions.replaceAll(waiting.subList(0, Math.clamp(room, 0, waiting.size())));
    }
    return plan.build();
  }

  private void visit(Slot slot) {
    List<Task> tasks = snapshot.tasksIn(service.id(), slot);
    List<Task> old =
        tasks.stream()
            .filter(task -> task.isRunnable() && !service.template().isCurrent(task))
            .toList();
    Optional<Task> made =
        tasks.stream()
            .filter(task -> task.isRunnable() && !task.state().isTerminal())
            .filter(service.template()::isCurrent)
            .reduce((task, newer) -> newer);
    Optional<Task> failure =
        tasks.stream().filter(this::failedWhileMonitored).reduce((task, newer) -> newer);
    failure.map(Task::id).ifPresent(failures::add);

    boolean unreachable = old.stream().anyMatch(task -> snapshot.down().contains(task.node()));
    boolean skipped =
        !service.isSystem()
            && slot instanceof Slot.OnNode(NodeId node)
            && snapshot.nodes().find(node).filter(n -> !n.isActive() && !n.isDown()).isPresent()
            && made.stream().allMatch(task -> task.state().isBefore(TaskState.ASSIGNED));
    if (!unreachable && !old.isEmpty()) {
      stopOld(old, skipped ? Optional.empty() : made);
    }
    if (skipped) {
      made.filter(task -> !old.isEmpty())
          .ifPresent(task ->
              plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, Cause.Plain.SUPERSEDED)));
      return;
    }
    if (slot instanceof Slot.OnNode(NodeId node) && snapshot.down().contains(node)) {
      old.forEach(task -> absent.add(task.id()));
    } else if (isBusy(old, made, failure)) {
      busy++;
    } else if (unreachable) {
      settled = false;
    } else if (!old.isEmpty()) {
      (failure.isPresent() ? retrying : waiting).add(slot);
    }
  }

  private boolean isBusy(List<Task> old, Optional<Task> made, Optional<Task> failure) {
    Instant retryAt = failure.map(task -> task.endedAt().plus(policy.delay())).orElse(Instant.MIN);
    if (made.isEmpty()) {
      return waitsUntil(retryAt);
    }
    Task task = made.get();
    if (!old.isEmpty()) {
      return true;
    }
    if (!isOfThisUpdate(task)) {
      return false;
    }
    if (task.attempt().restart()) {
      return waitsUntil(retryAt);
    }
    if (task.state() != TaskState.RUNNING) {
      return true;
    }
    settled &= !waitsUntil(task.runningSince().plus(policy.monitor()));
    return waitsUntil(task.runningSince().plus(policy.delay()));
  }

  private boolean waitsUntil(Instant deadline) {
    if (deadline.isAfter(now)) {
      plan.wakeAt(deadline);
    }
    return deadline.isAfter(now);
  }

  private boolean isOfThisUpdate(Task task) {
    Instant startedAt = Durations.toJava(service.updateStatus().orElseThrow().getStartedAt());
    boolean inherited =
        task.template().specVersion() == service.specVersion()
            && !task.attempt().restart()
            && !task.state().isBefore(TaskState.ASSIGNED)
            && (!task.state().isTerminal() || task.endedAt().isAfter(startedAt));
    return inherited || !task.meta().createdAt().isBefore(startedAt.minusMillis(1));
  }

  private boolean failedWhileMonitored(Task task) {
    return UpdateRules.failed(service, task)
        && isOfThisUpdate(task)
        && (!task.attempt().hasRun() || task.attempt().ranFor().compareTo(policy.monitor()) < 0);
  }

  private void stopOld(List<Task> old, Optional<Task> made) {
    Task serving =
        old.stream()
            .filter(task -> task.state() == TaskState.RUNNING)
            .reduce((task, newer) -> newer)
            .orElseGet(old::getFirst);
    for (Task task : old) {
      if (!task.id().equals(serving.id())) {
        plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, Cause.Plain.SUPERSEDED));
      }
    }
    if (made.filter(task -> !SlotAttempts.isStandIn(task) || task.id().compareTo(serving.id()) < 0)
        .filter(task -> canTakeOver(task, serving))
        .isPresent()) {
      Cause cause =
          UpdateRules.isRollback(service)
              ? new Cause.RolledBack(service.specVersion())
              : new Cause.SpecChanged(service.specVersion());
      plan.add(Command.callOff(serving.id(), TaskState.SHUTDOWN, cause));
    }
  }

  private boolean canTakeOver(Task made, Task old) {
    boolean stopsFirst = made.desired() == TaskState.READY;
    boolean stuck = made.state() == TaskState.PENDING && !made.status().err().isEmpty();
    boolean onPausedNode =
        old.occupiesNode()
            && snapshot
                .nodes()
                .find(old.node())
                .filter(node -> !node.isActive() && !node.isDrained())
                .isPresent();
    // The old task's node may have room for the new task, if it came back after the error.
    boolean outdated =
        snapshot
            .nodes()
            .find(old.node())
            .filter(node -> node.isReady() && made.status().at().isBefore(node.status().since()))
            .isPresent();
    return made.state() == TaskState.RUNNING
        || (stopsFirst
            && (made.state() == TaskState.READY || (stuck && !onPausedNode && !outdated)));
  }
}
