package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.OutcomeRule;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.operation.image.PushedImageCollector;
import dev.swarm.core.orchestration.RescheduleController.RescheduleKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deliberate bugs that are injected into the simulation to verify that its checks detect them. */
enum InjectedBug {
  /** A replaced task is not marked for shutdown. */
  DOUBLE_RUN,
  /** A running task is recreated, so its state moves backward. */
  STATE_GOES_BACK,
  /** An agent misses every fourth assignment message. */
  SKIPPED_ASSIGNMENT,
  /** The scheduler assigns all tasks to the first node, regardless of its free resources. */
  CROWDED_NODE,
  /** Controller timers never fire. */
  LOST_ALARM,
  /** The Raft log acknowledges entries before they are synced to disk. */
  LOST_WRITE,
  /** A leader answers reads without confirming its leadership with a majority. */
  UNCONFIRMED_READ,
  /** A deposed leader renews leases. */
  UNCONFIRMED_LEASE("which was to be alone"),
  /** A manager keeps running after its removal from the Raft group. */
  DEAD_MANAGER,
  /** A root CA rotation completes without waiting for nodes that are not Ready. */
  HASTY_ROTATION,
  /** A replacement task starts without waiting for the previous task to stop. */
  HASTY_SUCCESSOR,
  /** The engine does not notify the agent when a container exits. */
  UNHEARD_END,
  /** The engine reports a container as stopped while it is still shutting down. */
  EARLY_STOP_REPLY(ContainerOverlapInvariant.SAME_VOLUME),
  /** A held task starts before the previous task of its slot has stopped. */
  OVERLAPPING_REPLACEMENT(ContainerOverlapInvariant.SAME_SLOT),
  /** A held task starts while the previous task still has their fixed address. */
  ADDRESS_USED_TWICE("NO_HARM: two tasks have one address"),
  /** A task with a volume does not wait for its Down node. */
  NO_RESCHEDULE_DELAY(RescheduleInvariant.TOO_EARLY),
  /** A task of a Down node is shut down although it fits nowhere else. */
  SHUTDOWN_WITHOUT_ROOM(RescheduleInvariant.NO_REPLACEMENT),
  /** The hold after a mass failure ends for the last node when the others return. */
  HOLD_ENDS_EARLY(RescheduleInvariant.DURING_HOLD),
  /** Tasks of a Down node are never replaced. */
  NO_FAILOVER(SingleFaultScenario.LATE_REPLACEMENT),
  /** The scheduler ignores which node has a slot's volume. */
  NO_VOLUME_AFFINITY(VolumeAffinityInvariant.LEFT_VOLUME),
  /** A volume's location is forgotten when its service is removed. */
  VOLUME_FORGOTTEN(VolumeAffinityInvariant.LEFT_VOLUME),
  /** The scheduler ignores which node has a project's host path. */
  NO_HOST_PATH_AFFINITY(HostPathInvariant.LEFT_PATH),
  /** A move does not send what was written during its copy. */
  NO_LAST_PASS(VolumeAffinityInvariant.LOST_WRITE),
  /** The leader accepts the move of a conflicting copy. */
  CONFLICT_MOVED(VolumeConflictInvariant.MOVED),
  /** A restore adds the backup's files to those that the machine has. */
  RESTORE_KEEPS_FILES("DATA: a restored task uses its machine's old data"),
  /** A task that leaves its volume behind does not say so. */
  UNEXPLAINED_MOVE(VolumeAffinityInvariant.UNEXPLAINED),
  /** A task waits for a choice between copies of a volume, although they do not exist. */
  INVENTED_CONFLICT(PendingTask.FALSE_REASON),
  /** A failed replica gets none of the restarts that its limit allows. */
  RESTARTS_END_EARLY("slots are filled"),
  /** A node is judged by a new heartbeat period one heartbeat before it receives that period. */
  JUDGED_BY_NEW_PERIOD(
      SingleFaultScenario.FALSE_DOWN + " (" + SingleFaultScenario.Kind.PERIOD_CHANGE),
  /** A new leader shuts down the tasks of a draining node without waiting for replacements. */
  DRAIN_LOST_IN_ELECTION(DrainInvariant.NO_REPLACEMENT),
  /** A new leader ignores the update parallelism in a drain that it takes over. */
  DRAIN_UNPACED_AFTER_ELECTION(DrainInvariant.TOO_PARALLEL),

  /** The replacement of a task that ended, was evicted or is on a Down node begins no update. */
  REPLACEMENT_WITHOUT_UPDATE(UpdateStartInvariant.NO_UPDATE),
  /** A replacement of an old task gets the canaries' version. */
  CANARY_SPLIT_IGNORED(CanaryInvariant.WRONG_VERSION),
  /** Old tasks are stopped before the promotion. */
  CANARY_STOPS_OLD_TASKS(CanaryInvariant.OLD_TASK_STOPPED),
  /** Canaries are promoted without a request or a timer. */
  CANARY_PROMOTES_ITSELF(CanaryInvariant.UNASKED_PROMOTION),
  /** A scheduled job forgets which times it has used. */
  SCHEDULE_FORGETS_TIMES(ScheduleInvariant.TWICE),
  /** A scheduled run starts while the replaced run's task is still stopping. */
  SCHEDULE_OVERLAPS(ScheduleInvariant.OVERLAP),
  /** A scheduled run's ID depends on the service object. */
  RUN_ID_OF_SERVICE(ScheduleInvariant.SECOND_RUN_ID),
  /** A deploy's timers never fire. */
  DEPLOY_WITHOUT_TIMER(DeployInvariant.ENDLESS),
  /** The stored objects of a deploy are never removed. */
  DEPLOY_KEEPS_PARTS(DeployInvariant.LEFTOVER),
  /** A superseded deploy removes a service after the newer deploy has ended. */
  DEPLOY_IGNORES_SUCCESSOR(DeployInvariant.STALE_WRITE),
  /** A deploy does not update the services that waited for a dependency. */
  DEPLOY_LOSES_UPDATE(DeployInvariant.WRONG_RESULT),
  /** A deploy's rollback does not update services. */
  DEPLOY_LOSES_ROLLBACK(DeployInvariant.WRONG_ROLLBACK),
  /** A pushed image is collected although a service needs it. */
  NEEDED_IMAGE_COLLECTED(PushedImageInvariant.MISSING),
  /** A deploy succeeds without waiting for its tasks. */
  DEPLOY_SUCCEEDS_EARLY("TRUTH: a reported success is false"),
  /** The preview of a drain ignores {@code --leave-volumes}. */
  PREVIEW_IGNORES_OPTIONS("TRUTH: a preview is wrong"),
  /** A repeated declaration does nothing, although its secret has a new value. */
  APPLY_KEEPS_OLD_SECRET("TRUTH: an apply succeeds, but something else runs"),
  /** A repeated declaration does nothing, although its rollout has failed. */
  APPLY_REPEATS_OLD_ERROR("TRUTH: an apply fails without a failed task"),
  /** A declaration does not warn about an operator's change. */
  APPLY_HIDES_DIFFERENCE("TRUTH: an apply succeeds, but something else runs"),
  /** An unchanged declaration sets its number of replicas again. */
  APPLY_UNDOES_SCALING("TRUTH: an unchanged declaration undoes a command"),
  /** An unchanged declaration replaces the tasks. */
  APPLY_RESTARTS_TASKS("TRUTH: an unchanged declaration starts a task"),
  /** An older build's secret reaches the tasks of a newer build. */
  OLDER_BUILD_ROTATES_SECRET("TRUTH: an older build starts a rollout"),
  /** A customer's service belongs to the build, so that a rollback removes it. */
  CUSTOMER_SERVICE_OF_BUILD("TRUTH: a declaration is not in effect in the end"),
  /** An ordered deploy does not wait for the promotion of a dependency. */
  DEPLOY_PASSES_CANARIES("NO_HARM: a version spreads without promotion"),
  /** A drain leaves the volumes with a warning, but without consent. */
  DRAIN_LEAVES_VOLUME("DATA: a task starts without its data"),
  /** A drain leaves a single replica's host path without consent. */
  DRAIN_LEAVES_PATH("DATA: a task starts without its host path"),
  /** A partitioned writer of shared storage is replaced without consent. */
  PARTITIONED_WRITER_REPLACED("DATA: a replacement is a second writer"),
  /** A writer's update starts first without consent. */
  WRITER_STARTS_FIRST("DATA: a replacement is a second writer"),
  /** A single writer is scaled to several without consent. */
  WRITER_SCALED("DATA: a new replica is a second writer"),
  /** A script unmounts a volume without {@code --yes}. */
  UNMOUNT_UNCHECKED("DATA: a volume is unmounted without consent"),
  /**
   * Below feature level 12, a drain or a node's removal does not name the volumes that it leaves.
   */
  SILENT_DRAIN("DATA: a task starts without its data"),

  /** A sidecar's task is assigned without a task of its owner. */
  SIDECAR_UNBOUND(SidecarInvariant.APART),

  /** A detach reports success, but does nothing. */
  DETACH_SKIPPED(ClusterVolumeInvariant.TWICE),
  /** A detach names no node. */
  DETACH_WITHOUT_NODE(ClusterVolumeInvariant.NO_NODE),
  /** A node releases a cluster volume without unstaging it. */
  UNSTAGE_SKIPPED(ClusterVolumeInvariant.STILL_STAGED),
  /** A Down node loses its cluster volumes immediately. */
  EARLY_DETACH(ClusterVolumeInvariant.NOT_FENCED),
  /** A node trusts that a volume which it has once mounted is still there. */
  MOUNT_REMEMBERED(ClusterVolumeInvariant.EMPTY),
  /** A node that returns after a detach keeps its old mount. */
  OLD_MOUNT_KEPT(ClusterVolumeInvariant.STALE),
  /** A task need not wait for the other users of its cluster volume. */
  HASTY_GRANT(ClusterVolumeInvariant.SHARED),
  /** The engine reports a job's success as a failure. */
  COMPLETION_LOST("ONCE: "),

  /** A node reports a project's new task as running without waiting for its readiness gate. */
  READINESS_GATE_SKIPPED(ReadinessInvariant.NOT_READY),

  /** An alert counts as delivered, but does not arrive. */
  ALERT_LOST("ALERTS: no alert"),
  /** The end of an alert is not sent. */
  ALERT_NEVER_ENDS("ALERTS: no end");

  private final String violation;

  InjectedBug() {
    this("");
  }

  InjectedBug(String violation) {
    this.violation = violation;
  }

  /** Part of the message of the invariant that must find this bug; empty if any may find it. */
  String violation() {
    return violation;
  }

  /** Returns the outcome rule that must find this bug, if no invariant must. */
  Set<OutcomeRule> rules() {
    return Stream.of(OutcomeRule.values())
        .filter(rule -> violation.startsWith(rule + ":"))
        .collect(Collectors.toSet());
  }

  Rules injectInto(Rules sound) {
    return switch (this) {
      case DOUBLE_RUN ->
          changed(
              sound,
              (snapshot, key, plan) ->
                  key instanceof SlotKey
                      ? without(plan, command -> stopsLiveTask(snapshot, command))
                      : plan);
      case STATE_GOES_BACK -> changed(sound, InjectedBug::recreateRunningTask);
      case NEEDED_IMAGE_COLLECTED -> changed(sound, InjectedBug::collectNeededImages);
      case SIDECAR_UNBOUND -> changed(sound, (_, _, plan) -> withoutOwnerTasks(plan));
      case CROWDED_NODE ->
          changed(sound, (snapshot, key, plan) -> assignAllToFirstNode(snapshot, plan));
      case LOST_ALARM ->
          changed(
              sound, (snapshot, key, plan) -> new Plan(plan.commands(), Instant.MAX, plan.more()));
      case HASTY_SUCCESSOR, OVERLAPPING_REPLACEMENT, ADDRESS_USED_TWICE ->
          changed(sound, InjectedBug::startHeldTask);
      case NO_RESCHEDULE_DELAY ->
          changed(sound, FailoverBugInjector.shuttingDown(FailoverBugInjector::hasVolume));
      case SHUTDOWN_WITHOUT_ROOM ->
          changed(
              sound,
              FailoverBugInjector.shuttingDown(
                  (now, task) -> !FailoverBugInjector.fitsElsewhere(now, task)));
      case HOLD_ENDS_EARLY ->
          changed(sound, FailoverBugInjector.shuttingDown(FailoverBugInjector::isLastOfMass));
      case NO_FAILOVER ->
          changed(sound, (_, key, plan) -> key instanceof RescheduleKey ? Plan.NOTHING : plan);
      case NO_VOLUME_AFFINITY, NO_HOST_PATH_AFFINITY ->
          changed(sound, (now, _, plan) -> FailoverBugInjector.avoidingVolumes(now, plan));
      case VOLUME_FORGOTTEN ->
          changed(sound, (now, _, plan) -> FailoverBugInjector.forgettingVolumes(now, plan));
      case UNEXPLAINED_MOVE ->
          changed(sound, (now, _, plan) -> FailoverBugInjector.hidingLeftVolumes(now, plan));
      case INVENTED_CONFLICT ->
          changed(sound, (now, _, plan) -> FailoverBugInjector.inventingConflicts(now, plan));
      case RESTARTS_END_EARLY ->
          changed(sound, (now, key, plan) -> hasFailedTask(now, key) ? Plan.NOTHING : plan);
      case DRAIN_LOST_IN_ELECTION -> DrainBugInjector.forgettingDrains(sound);
      case DRAIN_UNPACED_AFTER_ELECTION -> DrainBugInjector.forgettingParallelism(sound);
      case REPLACEMENT_WITHOUT_UPDATE ->
          changed(
              sound,
              (_, key, plan) ->
                  key instanceof SlotKey || key instanceof RescheduleKey
                      ? without(plan, command -> command.cause() == Cause.Plain.UPDATE_GOES_ON)
                      : plan);
      case CANARY_SPLIT_IGNORED -> changed(sound, CanaryBugInjector::ignoringSplit);
      case CANARY_STOPS_OLD_TASKS -> changed(sound, CanaryBugInjector::stoppingOldTasks);
      case CANARY_PROMOTES_ITSELF -> changed(sound, CanaryBugInjector::promotingAlways);
      case SCHEDULE_FORGETS_TIMES -> changed(sound, ScheduleBugInjector::forgettingTimes);
      case SCHEDULE_OVERLAPS -> changed(sound, ScheduleBugInjector::startingEarly);
      case RUN_ID_OF_SERVICE -> changed(sound, ScheduleBugInjector::withoutRunIdPrefix);
      case DEPLOY_WITHOUT_TIMER ->
          changed(sound, (_, key, plan) -> DeployBugInjector.withoutTimer(key, plan));
      case DEPLOY_KEEPS_PARTS ->
          changed(sound, (_, _, plan) -> DeployBugInjector.keepingParts(plan));
      case DEPLOY_SUCCEEDS_EARLY ->
          changed(sound, DeployBugInjector.skipping(DeployStep.Kind.CONVERGE));
      case DEPLOY_PASSES_CANARIES ->
          changed(sound, DeployBugInjector.skipping(DeployStep.Kind.WAIT));
      case DEPLOY_IGNORES_SUCCESSOR -> changed(sound, DeployBugInjector::rollingBackSuperseded);
      case DEPLOY_LOSES_UPDATE ->
          changed(
              sound,
              (now, key, plan) ->
                  DeployBugInjector.losingUpdates(now, key, plan, Deployment.State.RUNNING));
      case DEPLOY_LOSES_ROLLBACK ->
          changed(
              sound,
              (now, key, plan) ->
                  DeployBugInjector.losingUpdates(now, key, plan, Deployment.State.ROLLING_BACK));
      case EARLY_DETACH ->
          changed(sound, ClusterVolumeBugInjector.editing(ClusterVolumeBugInjector::forcingEarly));
      case OLD_MOUNT_KEPT ->
          changed(
              sound,
              ClusterVolumeBugInjector.editing(ClusterVolumeBugInjector::skippingLateRelease));
      case HASTY_GRANT ->
          changed(sound, ClusterVolumeBugInjector.editing(ClusterVolumeBugInjector::grantingAll));
      case EARLY_STOP_REPLY,
          READINESS_GATE_SKIPPED,
          DETACH_SKIPPED,
          DETACH_WITHOUT_NODE,
          UNSTAGE_SKIPPED,
          MOUNT_REMEMBERED,
          NO_LAST_PASS,
          CONFLICT_MOVED,
          RESTORE_KEEPS_FILES,
          SILENT_DRAIN,
          PREVIEW_IGNORES_OPTIONS,
          DRAIN_LEAVES_VOLUME,
          DRAIN_LEAVES_PATH,
          PARTITIONED_WRITER_REPLACED,
          WRITER_STARTS_FIRST,
          WRITER_SCALED,
          UNMOUNT_UNCHECKED,
          COMPLETION_LOST,
          JUDGED_BY_NEW_PERIOD,
          SKIPPED_ASSIGNMENT,
          LOST_WRITE,
          UNCONFIRMED_READ,
          UNCONFIRMED_LEASE,
          DEAD_MANAGER,
          UNHEARD_END,
          ALERT_LOST,
          ALERT_NEVER_ENDS,
          APPLY_KEEPS_OLD_SECRET,
          APPLY_REPEATS_OLD_ERROR,
          APPLY_HIDES_DIFFERENCE,
          APPLY_UNDOES_SCALING,
          APPLY_RESTARTS_TASKS,
          OLDER_BUILD_ROTATES_SECRET,
          CUSTOMER_SERVICE_OF_BUILD,
          HASTY_ROTATION ->
          sound;
    };
  }

  private static Plan withoutOwnerTasks(Plan plan) {
    List<Command> commands =
        plan.commands().stream()
            .map(command ->
                command instanceof Command.Make(Change.AssignTask assign, Cause cause)
                        && !assign.ownerTask().isNone()
                    ? new Command.Make(new Change.AssignTask(assign.id(), assign.node()), cause)
                    : command)
            .toList();
    return new Plan(commands, plan.wakeAt(), plan.more());
  }

  static Requests ignoringUnreadyNodes(Requests sound) {
    return new Requests() {
      @Override
      public Snapshot snapshot() {
        return sound.snapshot();
      }

      @Override
      public <R> CompletionStage<R> submit(Decision<R> decision) {
        return sound.submit((draft, context) -> {
          List<Change> silent =
              draft.nodes().stream()
                  .filter(node -> !node.isReady())
                  .<Change>map(node -> new Change.RemoveNode(node.id()))
                  .toList();
          Snapshot others = draft.apply(draft.index() + 1, context.now(), silent).snapshot();
          return decision.decide(others, context);
        });
      }
    };
  }

  @FunctionalInterface
  interface PlanMutation {
    Plan in(Snapshot snapshot, Key key, Plan sound);
  }

  private static Rules changed(Rules sound, PlanMutation planMutation) {
    return new DelegatingControlLoopRules(sound) {
      @Override
      public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
        return planMutation.in(snapshot, key, sound.reconcile(snapshot, key, now));
      }
    };
  }

  private static boolean stopsLiveTask(Snapshot snapshot, Command command) {
    return command instanceof Command.Make(Change.AdvanceTask advance, Cause _)
        && advance.desired() == TaskState.SHUTDOWN
        && snapshot.tasks().find(advance.id()).filter(t -> !t.state().isTerminal()).isPresent();
  }

  private static boolean hasFailedTask(Snapshot snapshot, Key key) {
    return key instanceof SlotKey(var service, var slot)
        && snapshot.tasksIn(service, slot).stream()
            .anyMatch(task -> task.state() == TaskState.FAILED);
  }

  private static Plan without(Plan plan, java.util.function.Predicate<Command> dropped) {
    return new Plan(
        plan.commands().stream().filter(dropped.negate()).toList(), plan.wakeAt(), plan.more());
  }

  private static Plan recreateRunningTask(Snapshot snapshot, Key key, Plan sound) {
    if (key instanceof SlotKey(var service, var slot)
        && snapshot.services().contains(service)
        && snapshot.index() % 7 == 0) {
      Optional<Task> running =
          snapshot.tasksIn(service, slot).stream()
              .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
              .findFirst();
      if (running.isPresent()) {
        Task task = running.get();
        return Plan.builder()
            .add(Command.remove(task.id(), Cause.Plain.NONE))
            .add(
                new Command.Make(
                    new Change.CreateTask(
                        task.id(), service, slot, NodeId.NONE, TaskState.RUNNING, false),
                    Cause.Plain.NONE))
            .build();
      }
    }
    return sound;
  }

  private static Plan collectNeededImages(Snapshot snapshot, Key key, Plan sound) {
    return snapshot.table(StoredKinds.PUSHED_IMAGES).stream()
        .filter(image ->
            key instanceof PushedImageCollector.AllImages && image.unusedSinceMillis() == 0)
        .map(image -> new Change.Remove(StoredKinds.PUSHED_IMAGES, image.id()))
        .map(removal -> Plan.builder().add(new Command.Make(removal, Cause.Plain.DUE)).build())
        .findFirst()
        .orElse(sound);
  }

  private static Plan startHeldTask(Snapshot snapshot, Key key, Plan sound) {
    if (!(key instanceof SlotKey(var service, var slot))
        || !snapshot.services().contains(service)) {
      return sound;
    }
    Optional<Task> held =
        snapshot.tasksIn(service, slot).stream()
            .filter(task -> task.isHeld() && task.state() == TaskState.READY)
            .findFirst();
    return held.isEmpty()
        ? sound
        : Plan.builder().add(Command.start(held.get().id(), held.get().template().goal())).build();
  }

  private static Plan assignAllToFirstNode(Snapshot snapshot, Plan plan) {
    Optional<NodeId> first = snapshot.nodes().keys().stream().sorted().findFirst();
    List<Command> commands = new ArrayList<>();
    for (Command command : plan.commands()) {
      commands.add(
          command instanceof Command.Make(Change.AssignTask assign, Cause cause)
                  && first.isPresent()
              ? new Command.Make(new Change.AssignTask(assign.id(), first.get()), cause)
              : command);
    }
    return new Plan(commands, plan.wakeAt(), plan.more());
  }
}
