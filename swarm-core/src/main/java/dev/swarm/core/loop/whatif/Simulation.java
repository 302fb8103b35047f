package dev.swarm.core.loop.whatif;

import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.Draft;
import dev.swarm.core.loop.KeyEvents;
import dev.swarm.core.loop.KeyQueue;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.orchestration.move.MoveSteps;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Runs the leader's work queue on a private snapshot, with a virtual clock and with agents that
 * immediately bring each task to its desired state. Not thread-safe.
 */
final class Simulation {
  /** The simulation ends when no task has changed for this long, in virtual time. */
  static final Duration QUIET_PERIOD = Duration.ofHours(6);

  /** Limits memory. Starting a task takes three changes, and updating one takes seven. */
  private static final int TASK_CHANGES_MAX = 200_000;

  private static final int ROUNDS_MAX = 300_000;
  private static final int REPORTS_PER_ROUND = 2_000;
  private static final int BYTES_PER_ROUND = 256 << 10;

  private final SimulatedRules rules;
  private final SimulatedBackups backups = new SimulatedBackups();
  private final KeyQueue keys;
  private final SequencedSet<TaskId> unreported;
  private final Set<SlotKey> changedSlots = new HashSet<>();
  private Snapshot snapshot;
  private Instant now;
  private Instant lastTaskChange;
  private int taskChanges;
  private long lastId;
  private String incompleteReason = "";

  /**
   * A snapshot with the work that is in progress in it, which all simulations of a request share.
   *
   * @param activeKeys the objects whose controller has commands or a deadline
   * @param unreported the tasks that their agent has yet to start or stop
   * @param followsRequests whether stored deploys continue and requested job runs start. A plan
   *     must not do that, because its deploy supersedes the stored one
   */
  record Start(
      Snapshot snapshot,
      Instant now,
      List<Key> activeKeys,
      List<TaskId> unreported,
      boolean followsRequests) {
    Start followingRequests() {
      return new Start(snapshot, now, activeKeys, unreported, true);
    }

    static Start of(Backlog backlog, Instant now) {
      Snapshot snapshot = backlog.snapshot();
      Instant at = now.isBefore(snapshot.at()) ? snapshot.at() : now;
      return new Start(
          snapshot,
          at,
          SimulatedRules.activeKeys(backlog, at),
          snapshot.tasks().stream()
              .filter(task -> nextState(task).isPresent())
              .map(Task::id)
              .sorted()
              .toList(),
          false);
    }
  }

  Simulation(Start start) {
    snapshot = start.snapshot();
    now = start.now();
    lastTaskChange = now;
    unreported = new LinkedHashSet<>(start.unreported());
    rules = new SimulatedRules(start);
    keys = new KeyQueue(rules, new FailureListener());
    keys.wakeAll(snapshot);
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Instant now() {
    return now;
  }

  /** Returns the slots in which a task was created, changed or removed. */
  Set<SlotKey> changedSlots() {
    return changedSlots;
  }

  /** Returns why the result is not reliable; empty if it is. */
  String incompleteReason() {
    return incompleteReason;
  }

  /** Applies an API request, or returns its rejection. */
  <R> Optional<Rejection> submit(Decision<R> decision) {
    return switch (draft().decide(decision)) {
      case Verdict.Accepted<R> accepted -> {
        apply(accepted.changes());
        yield Optional.empty();
      }
      case Verdict.Rejected<R> rejected -> Optional.of(rejected.rejection());
    };
  }

  void apply(List<Change> changes) {
    Snapshot.Step step = snapshot.apply(snapshot.index() + 1, now, changes);
    snapshot = step.snapshot();
    keys.wake(snapshot, step.delta());
    track(step.delta());
  }

  /**
   * Runs controllers, agents and timers until the tasks stop changing. Returns false if a limit is
   * reached first.
   */
  boolean settle(BooleanSupplier timedOut) {
    for (int round = 0; ; round++) {
      if (round > ROUNDS_MAX || taskChanges > TASK_CHANGES_MAX) {
        incompleteReason = "the change affects too many tasks to simulate";
        return false;
      }
      if (timedOut.getAsBoolean()) {
        incompleteReason = WhatIf.TIMED_OUT;
        return false;
      }
      if (!keys.isEmpty() || !keys.next().isAfter(now)) {
        reconcile();
      } else if (!unreported.isEmpty()) {
        report();
      } else if (advanceRoles()
          || advanceBackup()
          || advanceMove()
          || applyRoutes()
          || callDrivers()) {
        lastTaskChange = now;
      } else if (keys.next().isBefore(lastTaskChange.plus(QUIET_PERIOD)) || awaitsDeadline()) {
        now = keys.next();
      } else {
        return true;
      }
    }
  }

  /** Whether the next timer is due by the deadline of a drain, which can be days away. */
  private boolean awaitsDeadline() {
    return snapshot.nodes().stream()
        .flatMap(node -> DrainPolicy.of(node).stream())
        .anyMatch(drain -> !keys.next().isAfter(drain.deadline()));
  }

  /** Finishes promotions and demotions, as if changing the Raft group took no time. */
  private boolean advanceRoles() {
    List<Node> changing = snapshot.nodes().stream().filter(RoleDecisions::differs).toList();
    for (Node node : changing) {
      var _ = submit(RoleDecisions.record(node.id(), node.spec().getDesiredRole()));
    }
    return !changing.isEmpty();
  }

  private boolean advanceBackup() {
    Optional<Decision<Snapshot>> step = backups.next(snapshot);
    var _ = step.flatMap(this::submit);
    return step.isPresent();
  }

  /** Takes the next step of a move or an export, as if copying took no time. */
  private boolean advanceMove() {
    Optional<VolumeOperation> next =
        VolumeOperations.all(snapshot).filter(VolumeOperation::isTransferring).findFirst();
    next.ifPresent(move -> {
      MoveSteps steps = MoveSteps.of(move);
      var _ =
          submit(move.phase() == VolumeOperation.Phase.COPYING ? steps.freeze() : steps.commit())
              .flatMap(why -> submit(steps.fail(why.message())));
    });
    return next.isPresent();
  }

  /** Finishes the pending changes of routes, as if the proxy took no time. */
  private boolean applyRoutes() {
    List<Change> applied =
        RouteChanges.all(snapshot)
            .flatMap(change ->
                RouteChanges.store(change, change.toBuilder().clearPendingDomains().build())
                    .stream())
            .toList();
    if (!applied.isEmpty()) {
      apply(applied);
    }
    return !applied.isEmpty();
  }

  /** Makes the next call for each cluster volume, as if the drivers always succeeded. */
  private boolean callDrivers() {
    List<DriverCall> calls =
        ClusterVolumes.all(snapshot)
            .filter(volume -> volume.state().getError().isEmpty())
            .flatMap(volume -> DriverCalls.due(snapshot, volume).stream().limit(1))
            .toList();
    for (DriverCall call : calls) {
      DriverResult.Builder result = DriverResult.newBuilder().setAttaches(true);
      result.getInfoBuilder().setVolumeId(call.getId());
      var _ = submit(DriverCalls.record(call, result.build()));
    }
    return !calls.isEmpty();
  }

  private void reconcile() {
    Draft draft = draft();
    keys.reconcile(draft, BYTES_PER_ROUND);
    snapshot = draft.snapshot();
    draft.deltas().forEach(this::track);
  }

  private void report() {
    List<Change> reports = new ArrayList<>();
    while (!unreported.isEmpty() && reports.size() < REPORTS_PER_ROUND) {
      TaskId id = unreported.removeFirst();
      snapshot
          .tasks()
          .find(id)
          .filter(task -> !snapshot.down().contains(task.node()))
          .flatMap(task -> nextState(task).filter(state -> mayReach(task, state)))
          .ifPresent(
              state -> reports.add(Change.AdvanceTask.report(id, TaskStatus.of(state, now, ""))));
    }
    apply(reports);
  }

  private boolean mayReach(Task task, TaskState state) {
    return state != TaskState.RUNNING || TaskVolumes.obstacle(snapshot, task).isEmpty();
  }

  /**
   * Returns the state that the task's agent reports next. A job's task runs but never completes.
   */
  private static Optional<TaskState> nextState(Task task) {
    if (!task.occupiesNode()) {
      return Optional.empty();
    }
    TaskState goal =
        !task.isRunnable()
            ? TaskState.SHUTDOWN
            : task.isHeld() ? TaskState.READY : TaskState.RUNNING;
    return task.state().isBefore(goal) ? Optional.of(goal) : Optional.empty();
  }

  private void track(Delta delta) {
    TaskVolumes.changedUses(delta).forEach(use -> unreported.add(new TaskId(use.getTaskId())));
    for (Delta.Changed<Task> changed : delta.tasks()) {
      Task task = changed.latest();
      changedSlots.add(new SlotKey(task.serviceId(), task.slot()));
      if (nextState(task).isPresent()) {
        unreported.add(task.id());
      }
      taskChanges++;
      lastTaskChange = now;
    }
  }

  private Draft draft() {
    return new Draft(rules, snapshot, now, this::nextId);
  }

  private String nextId() {
    String digits = Long.toString(++lastId);
    return "simulated" + "0".repeat(16 - digits.length()) + digits;
  }

  /** Quarantines an object whose controller throws, as the leader does. */
  private final class FailureListener implements KeyEvents {
    @Override
    public void planned(Key key, Plan plan, int count, Snapshot before) {}

    @Override
    public void failed(Key key, Throwable failure) {
      if (failure instanceof Error error) {
        throw error;
      }
      rules.quarantine(key);
      incompleteReason =
          "internal error while reconciling %s: %s".formatted(key.describe(snapshot), failure);
    }

    @Override
    public void recovered(Key key) {}
  }
}
