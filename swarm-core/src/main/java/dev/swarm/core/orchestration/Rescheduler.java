package dev.swarm.core.orchestration;

import dev.swarm.core.data.csi.ClusterVolumeClaim;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates and assigns a stand-in for each of a service's replicas on Down nodes, after their
 * reschedule delay and if another node has capacity. {@link Failover} decides which task stays.
 */
final class Rescheduler {
  /** Limits the slots per plan; each replacement takes up to four commands. */
  private static final int SLOTS_MAX = Plan.COMMANDS_MAX / 4;

  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final Plan.Builder plan = Plan.builder();
  private final TaskReplacer replacer;

  /** The proposed replacements, by the ID of the task to replace. */
  private final Map<TaskId, Move> moves = new HashMap<>();

  private record Move(List<Command> shutdowns, Command.Create create) {}

  /** The cluster volumes that the dry run chose, by the ID of the task to replace. */
  private final Map<TaskId, ClusterVolumeClaim> claims = new HashMap<>();

  private Rescheduler(Snapshot snapshot, Service service, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    replacer = new TaskReplacer(snapshot, service.id(), now, plan);
  }

  static Plan reconcile(Snapshot snapshot, ServiceId id, Instant now) {
    return snapshot
        .services()
        .find(id)
        .map(service -> new Rescheduler(snapshot, service, now).reconcile())
        .orElse(Plan.NOTHING);
  }

  private Plan reconcile() {
    List<Task> proposed = new ArrayList<>();
    // Past the limit the order is that of the ids' hashes, which Java fixes for strings.
    for (TaskId id : snapshot.onDownNodes().getOrDefault(service.id(), Table.empty()).keys()) {
      if (proposed.size() == SLOTS_MAX) {
        break;
      }
      snapshot.tasks().find(id).flatMap(this::propose).ifPresent(proposed::add);
    }
    if (proposed.isEmpty()) {
      return plan.build();
    }
    proposed.sort(Comparator.comparing(Task::slot));
    // A dry run places one version. The next pass sees the capacity that it used.
    for (boolean canaries : List.of(false, true)) {
      List<Task> alike =
          proposed.stream().filter(task -> service.isCanary(task.slot()) == canaries).toList();
      if (plan.isEmpty() && !alike.isEmpty()) {
        Plan placement = Scheduler.dryRun(snapshot, service, alike, now);
        placement.commands().forEach(this::adopt);
        plan.wakeAt(placement.wakeAt());
      }
    }
    if (!plan.isEmpty()) {
      plan.more();
    }
    return plan.build();
  }

  /**
   * Builds a hypothetical replacement for {@code task}, for a scheduler dry run. Empty unless all
   * runnable tasks of its replica are on Down nodes and their reschedule delay has passed.
   */
  private Optional<Task> propose(Task task) {
    Slot slot = task.slot();
    Service version = service.at(slot);
    List<Task> runnable =
        snapshot.tasksIn(service.id(), slot).stream().filter(Task::isRunnable).toList();
    if (!runnable.getLast().id().equals(task.id())) {
      return Optional.empty();
    }
    List<Command> shutdowns = new ArrayList<>();
    for (Task old : runnable) {
      TaskReplacementVerdict taskReplacementVerdict =
          TaskReplacementVerdict.of(snapshot, old, version, now);
      if (taskReplacementVerdict instanceof TaskReplacementVerdict.Held(Instant until)) {
        plan.wakeAt(until);
      }
      if (!(taskReplacementVerdict instanceof TaskReplacementVerdict.StrandedOnDownNode(Cause why))
          || JobReconciler.isOfEarlierRun(service, old)) {
        return Optional.empty();
      }
      shutdowns.add(Command.callOff(old.id(), TaskState.SHUTDOWN, why));
    }
    if (JobRuns.isIdle(snapshot, service)) {
      shutdowns.forEach(plan::add);
      return Optional.empty();
    }
    Command.Create create =
        SlotReconciler.replacement(
            snapshot, version, task, NodeId.NONE, shutdowns.getLast().cause(), now);
    Optional<Task> ended = endedStandIn(version, task);
    if (ended.isPresent()) {
      if (!isRetryDue(version, ended.get(), shutdowns)) {
        return Optional.empty();
      }
      Attempt retry =
          Attempt.after(true, RestartDelay.failuresAfter(ended.get(), now), create.cause());
      create = new Command.Create(service.id(), slot, NodeId.NONE, create.desired(), retry, false);
    }
    Task original = UpdateRules.serving(runnable);
    // A held task has not started, so it has nothing to keep. An exclusive sidecar can join the
    // stand-in only once it has left the original.
    if (!original.isHeld() && !Sidecars.hasExclusive(snapshot, service)) {
      shutdowns.remove(runnable.indexOf(original));
    }
    moves.put(task.id(), new Move(shutdowns, create));
    return Optional.of(
        new Task(
            task.id(),
            Meta.NONE.touched(snapshot.index(), now.toEpochMilli()),
            version.template(),
            slot,
            NodeId.NONE,
            create.desired(),
            TaskStatus.of(TaskState.PENDING, now, "")));
  }

  /** Returns the last replacement of {@code task}, if it has exited during the node's outage. */
  private Optional<Task> endedStandIn(Service version, Task task) {
    Instant down = snapshot.nodes().find(task.node()).orElseThrow().status().since();
    return Optional.of(snapshot.tasksIn(task.serviceId(), task.slot()).getLast())
        .filter(SlotAttempts::exited)
        .filter(version.template()::isCurrent)
        .filter(last -> !last.endedAt().isBefore(down));
  }

  /** Applies the restart policy to a stand-in that has exited. */
  private boolean isRetryDue(Service version, Task ended, List<Command> shutdowns) {
    if (!SlotReconciler.shouldRestart(snapshot, version, ended)) {
      // A job's run must end. A service's original is its only chance to run again.
      if (version.mode().isJob() || ended.state() == TaskState.COMPLETE) {
        shutdowns.forEach(plan::add);
      }
      return false;
    }
    Instant due = RestartDelay.againAt(ended, now);
    if (due.isAfter(now)) {
      plan.wakeAt(due);
    }
    return !due.isAfter(now);
  }

  /**
   * Adds a node assignment or node update from the scheduler's dry run to the plan. Ignores
   * scheduling errors.
   */
  private void adopt(Command command) {
    if (command instanceof Command.Make(Change.AssignTask assign, Cause cause)) {
      Optional.ofNullable(moves.get(assign.id())).ifPresent(move -> carryOut(move, assign));
    } else if (command instanceof Command.Make(Change.PutNode change, Cause _)) {
      plan.add(command);
    } else if (command instanceof Command.Draw(ClusterVolumeClaim claim, Cause _)) {
      claims.put(claim.task().id(), claim);
    }
  }

  private void carryOut(Move move, Change.AssignTask assign) {
    List<Command> commands = new ArrayList<>(move.shutdowns());
    Command.Placed.Follower claim = claims.get(assign.id());
    commands.add(
        new Command.Draw(
            claim == null
                ? new Command.Placed(move.create(), assign)
                : new Command.Placed(move.create(), assign, claim),
            move.create().cause()));
    replacer.replace(move.create().slot(), commands);
  }
}
