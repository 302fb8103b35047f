package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.drain.DrainRisks;
import dev.swarm.core.report.health.HealthProblems;
import dev.swarm.core.report.maintenance.MaintenanceStep.Effect;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.NodeMaintenance;
import dev.swarm.v1.NodeMaintenance.Phase;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides the next step for the current node of a maintenance run. */
record NodeMaintainer(
    Snapshot state,
    MaintenanceRun run,
    Node node,
    AdvanceMaintenanceRequest request,
    MaintenanceFacts facts,
    Instant now) {
  /** The exit codes of a command that a shutdown ends: SIGHUP, SIGKILL, SIGTERM and ssh's own. */
  private static final Set<Integer> ENDED_BY_SHUTDOWN = Set.of(129, 137, 143, 255);

  /** Keeps the run within one Raft entry. Problems that are left out later count as new. */
  private static final int PROBLEMS_STORED_MAX = 2000;

  private static final int PROBLEMS_SHOWN_MAX = 5;

  MaintenanceStep decide() {
    return switch (step().getPhase()) {
      case CHECKING -> check();
      case DRAINING -> awaitDrain();
      case COMMAND -> awaitCommand();
      case RESUMING -> findCommandResult();
      case REBOOTING -> awaitReboot();
      case RETURNING -> awaitReturn();
      case RECOVERING -> awaitHealth();
      case QUEUED, DONE, SKIPPED, UNRECOGNIZED ->
          stop("its progress was stored by a newer Swarm version");
    };
  }

  private MaintenanceStep check() {
    if (report().filter(sent -> sent.getResult() == CommandReport.Result.NOT_STARTED).isPresent()) {
      return stop("the client cannot reach the host");
    }
    // After a failed command the node may be down, and running the command again may repair it.
    if (!step().getCommandStarted() && !node.isReady()) {
      return await("the node to be Ready");
    }
    Optional<String> refusal =
        HostIdentity.mismatch(node, request.getReachedHost())
            .or(() -> QuorumGuard.refusal(node, options(), facts))
            .or(() -> MaintenanceDrains.refusal(state, run, now));
    if (refusal.isPresent()) {
      return stop(refusal.get());
    }
    NodeMaintenance.Builder next = enter(Phase.DRAINING);
    if (!step().getDrained()) {
      next.setDrained(true).setAvailabilityBefore(node.spec().getAvailability());
      HealthProblems.of(state, facts.health()).entrySet().stream()
          .limit(PROBLEMS_STORED_MAX)
          .forEach(problem -> next.putProblemsBefore(problem.getKey(), problem.getValue()));
    }
    return to(next).with(Effect.DRAIN);
  }

  private MaintenanceStep awaitDrain() {
    if (!node.isDrained()) {
      return stop("another client changed the node's availability during the drain");
    }
    List<String> forced = MaintenanceDrains.forced(state, node, now);
    if (!forced.isEmpty()) {
      return stop(
          "the drain's deadline passed before %s had moved or finished, so the command has not run. Check 'swarm service ps': resuming runs the command even if tasks are missing"
              .formatted(summary(forced)));
    }
    Optional<String> obstacle = MaintenanceDrains.obstacle(state, node, now);
    if (obstacle.isPresent()) {
      return await(
          "the drain (" + obstacle.get() + ")",
          Durations.toJava(options().getDrainDeadline()),
          step());
    }
    // Another node may have failed during the drain.
    List<String> stranded =
        options().getAllowPending()
            ? List.of()
            : DrainRisks.stranded(state, node.id(), Durations.toJava(run.getStartedAt()));
    if (!stranded.isEmpty()) {
      return stop(
          "no other node has room for %s any more, so the command has not run. Make room and resume, or resume with --allow-pending"
              .formatted(summary(stranded)));
    }
    Optional<String> refusal = QuorumGuard.refusal(node, options(), facts);
    if (refusal.isPresent()) {
      return stop(refusal.get());
    }
    return to(
        enter(Phase.COMMAND)
            .setCommandStarted(true)
            .setReboot(options().getReboot())
            .setBootId(node.description().getBootId())
            .clearCommandEnded()
            .clearClientBootId()
            .clearRestarted()
            .clearRestartedAfterCommand());
  }

  private MaintenanceStep awaitCommand() {
    if (report().isEmpty()) {
      return MaintenanceStep.to(run);
    }
    CommandReport report = report().get();
    boolean reboot = step().getReboot() || report.getReboot();
    NodeMaintenance.Builder next =
        step().toBuilder().setReboot(reboot).setClientBootId(report.getBootId());
    int code = report.getExitCode();
    return switch (report.getResult()) {
      case RUNNING, UNRECOGNIZED -> to(next);
      case NOT_STARTED -> stop("the client could not start the command");
      case THREW -> stop("the client's callback threw an exception");
      case EXITED ->
          code == 0 || (reboot && ENDED_BY_SHUTDOWN.contains(code))
              ? to(
                  next.setCommandEnded(true)
                      .setPhase(reboot ? Phase.REBOOTING : Phase.RETURNING)
                      .setSince(Durations.toWire(now)))
              : stop("the command failed with exit code " + code);
    };
  }

  /** Running the command again after its reboot would never end if the client is on that host. */
  private MaintenanceStep findCommandResult() {
    if (RebootDetector.hasRebooted(step(), node, request)) {
      return to(enter(Phase.RETURNING));
    }
    if (!isAlive()) {
      return await("the node to be Ready");
    }
    return RebootDetector.evidence(step(), node, request) == RebootDetector.Evidence.CLIENT_BOOT_ID
            && request.getBootId().isEmpty()
        ? await("the host to answer over SSH")
        : to(enter(Phase.CHECKING));
  }

  private MaintenanceStep awaitReboot() {
    if (RebootDetector.hasRebooted(step(), node, request)) {
      return to(enter(Phase.RETURNING));
    }
    return await(
        node.isReady()
            ? "the announced reboot"
            : "the node to return from its reboot" + lockHint());
  }

  private MaintenanceStep awaitReturn() {
    if (!isAlive()) {
      return await("the node to be Ready" + lockHint());
    }
    if (node.lacksItsEngine()) {
      return await("the node's container engine to respond");
    }
    if (node.role() == NodeRole.MANAGER && !hasCaughtUp()) {
      return await("the manager to catch up with the Raft log");
    }
    return to(enter(Phase.RECOVERING)).with(Effect.RESTORE_AVAILABILITY);
  }

  /** A node that has just died is still Ready, so it must send a heartbeat in this phase. */
  private boolean isAlive() {
    return node.isReady()
        && facts.heartbeatAge(node.id()).filter(age -> age.compareTo(elapsed()) < 0).isPresent();
  }

  /** The manager must have applied both the start of this phase and its own registration. */
  private boolean hasCaughtUp() {
    long needed = Math.max(state.cluster().orElseThrow().meta().version(), node.meta().version());
    return node.id().equals(facts.leader()) || facts.appliedIndex(node.id()) >= needed;
  }

  private String lockHint() {
    boolean autolock =
        state
            .cluster()
            .orElseThrow()
            .object()
            .getSpec()
            .getEncryptionConfig()
            .getAutoLockManagers();
    return autolock && node.role() == NodeRole.MANAGER ? " (run 'swarm unlock' on the node)" : "";
  }

  private MaintenanceStep awaitHealth() {
    List<String> worse =
        HealthProblems.worse(
            step().getProblemsBeforeMap(), HealthProblems.of(state, facts.health()));
    Duration monitor = Durations.toJava(options().getMonitor());
    if (!worse.isEmpty() && holdsBackPinnedTasks()) {
      return to(step().toBuilder().setActivated(true).clearHealthySince()).with(Effect.ACTIVATE);
    }
    if (!worse.isEmpty()) {
      return await(
          "health to be no worse than before: " + summary(worse),
          Duration.ZERO,
          step().toBuilder().clearHealthySince().build());
    }
    if (step().getActivated()) {
      return to(step().toBuilder().clearActivated()).with(Effect.RESTORE_AVAILABILITY);
    }
    if (!step().hasHealthySince()) {
      return to(step().toBuilder().setHealthySince(Durations.toWire(now)));
    }
    if (now.isBefore(Durations.toJava(step().getHealthySince()).plus(monitor))) {
      return new MaintenanceStep(run, Effect.NONE, "health to stay stable for " + text(monitor));
    }
    return MaintenanceStep.to(
        MaintenanceQueue.next(
            run.toBuilder().addDoneNodeIds(step().getNodeId()), state, facts.leader(), now));
  }

  /** A node that is paused again cannot start the pinned tasks that its drain stopped. */
  private boolean holdsBackPinnedTasks() {
    return !step().getActivated()
        && step().getAvailabilityBefore() == Availability.PAUSE
        && node.spec().getAvailability() == Availability.PAUSE
        && state.waiting().stream()
            .flatMap(service -> state.tasksOf(service).unscheduled().stream())
            .flatMap(id -> state.tasks().find(id).stream())
            .anyMatch(this::mayHaveRunHere);
  }

  /** Without a task history, only the cause of a replacement shows that its replica ran. */
  private boolean mayHaveRunHere(Task waiting) {
    return state.tasksIn(waiting.serviceId(), waiting.slot()).reversed().stream()
        .map(Task::node)
        .filter(id -> !id.isNone())
        .findFirst()
        .map(node.id()::equals)
        .orElseGet(() -> waiting.attempt().cause() != Cause.Plain.ASKED_FOR);
  }

  private static String summary(List<String> problems) {
    int more = problems.size() - PROBLEMS_SHOWN_MAX;
    return more <= 0
        ? String.join(", ", problems)
        : String.join(", ", problems.subList(0, PROBLEMS_SHOWN_MAX)) + " and " + more + " more";
  }

  private MaintenanceStep await(String what) {
    return await(what, Duration.ZERO, step());
  }

  /** Keeps waiting, or stops the run after the timeout plus {@code extra}. */
  private MaintenanceStep await(String what, Duration extra, NodeMaintenance next) {
    Duration limit = Durations.toJava(options().getTimeout()).plus(extra);
    return elapsed().compareTo(limit) > 0
        ? stop("timed out after " + text(limit) + " waiting for " + what)
        : new MaintenanceStep(run.toBuilder().setCurrent(next).build(), Effect.NONE, what);
  }

  private static String text(Duration duration) {
    return duration.toMillisPart() == 0 ? duration.toSeconds() + " s" : duration.toMillis() + " ms";
  }

  private MaintenanceStep stop(String why) {
    return MaintenanceRules.stop(state, run, why);
  }

  private MaintenanceStep to(NodeMaintenance.Builder next) {
    return MaintenanceStep.to(run.toBuilder().setCurrent(next).build());
  }

  private NodeMaintenance.Builder enter(Phase phase) {
    return step().toBuilder().setPhase(phase).setSince(Durations.toWire(now));
  }

  private Optional<CommandReport> report() {
    return Optional.of(request.getReport())
        .filter(report -> report.getNodeId().equals(step().getNodeId()));
  }

  private Duration elapsed() {
    return Duration.between(Durations.toJava(step().getSince()), now);
  }

  private NodeMaintenance step() {
    return run.getCurrent();
  }

  private MaintenanceOptions options() {
    return run.getOptions();
  }
}
