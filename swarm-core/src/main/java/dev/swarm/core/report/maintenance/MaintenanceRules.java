package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.report.maintenance.MaintenanceStep.Effect;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceRun.State;
import dev.swarm.v1.NodeMaintenance;
import dev.swarm.v1.NodeMaintenance.Phase;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides the requests that start, advance, resume and abort a maintenance run. Each method returns
 * the step to commit with {@link MaintenanceRecord#commit}.
 */
public record MaintenanceRules(Snapshot state, MaintenanceFacts facts, Instant now) {
  private static final MaintenanceOptions DEFAULTS =
      MaintenanceOptions.newBuilder()
          .setDrainDeadline(Durations.toWire(Duration.ofMinutes(5)))
          .setTimeout(Durations.toWire(Duration.ofMinutes(10)))
          // Longer than the 10 s after which a node reports that its engine does not respond.
          .setMonitor(Durations.toWire(Duration.ofSeconds(15)))
          .build();

  private static final Duration DURATION_MAX = Duration.ofHours(24);
  private static final int BOOT_ID_LENGTH_MAX = 64;
  private static final int MESSAGE_BYTES_MAX = 4000;

  /** Starts a run. Rejects it if one of its nodes is already known to stop the run. */
  public MaintenanceStep start(StartMaintenanceRequest request, String clientId)
      throws RejectedException {
    if (request.getAll() == (request.getNodeIdsCount() > 0)) {
      throw invalid("cannot start maintenance: select either all nodes or a list of nodes");
    }
    MaintenanceOptions options = merged(DEFAULTS, request.getOptions());
    if (isUnfinished(run())) {
      throw refused(
          "cannot start maintenance: an earlier run is unfinished at node %s; continue it with 'swarm node maintain --resume --run COMMAND' and that run's --local, --sudo or SSH flags, or end it with --abort"
              .formatted(currentName(state, run())));
    }
    List<String> ids =
        request.getAll()
            ? state.nodes().keys().stream().map(NodeId::value).toList()
            : request.getNodeIdsList().stream().distinct().toList();
    for (String id : ids) {
      if (!state.nodes().contains(new NodeId(id))) {
        throw new RejectedException(Rejection.notFound("node " + id + " not found"));
      }
    }
    for (Node node : MaintenanceQueue.ordered(state, ids, facts.leader())) {
      Optional<String> refusal =
          node.isDown()
              ? Optional.of(
                  "node " + node.name() + " is down: start or remove it, or name the other nodes")
              : QuorumGuard.refusal(node, options, facts);
      if (refusal.isPresent()) {
        throw refused("cannot start maintenance: " + refusal.get());
      }
    }
    MaintenanceRun.Builder run =
        MaintenanceRun.newBuilder()
            .setState(State.RUNNING)
            .setClientId(clientId)
            .setStartedAt(Durations.toWire(now))
            .setOptions(options)
            .addAllQueuedNodeIds(ids);
    return MaintenanceStep.to(MaintenanceQueue.next(run, state, facts.leader(), now));
  }

  /** Takes the next step, if its conditions hold. */
  public MaintenanceStep advance(AdvanceMaintenanceRequest request) throws RejectedException {
    if (request.getReport().getBootId().length() > BOOT_ID_LENGTH_MAX) {
      throw invalid("a boot ID has at most " + BOOT_ID_LENGTH_MAX + " characters");
    }
    MaintenanceRun run = run();
    if (run.getState() == State.NONE || !run.getClientId().equals(request.getClientId())) {
      throw refused(
          "this client no longer controls the maintenance: another client resumed it or started a"
              + " new run; see 'swarm node maintain --status'");
    }
    if (run.getState() != State.RUNNING) {
      return MaintenanceStep.to(run);
    }
    return state
        .nodes()
        .find(new NodeId(run.getCurrent().getNodeId()))
        .map(node -> new NodeMaintainer(state, run, node, request, facts, now).decide())
        .orElseGet(() -> stop(state, run, "the node was removed from the swarm"));
  }

  /** Hands the run to a new client, and restarts the timeout of the current phase. */
  public MaintenanceStep resume(ResumeMaintenanceRequest request, String clientId)
      throws RejectedException {
    MaintenanceRun before = unfinished("resume");
    NodeMaintenance step = before.getCurrent();
    MaintenanceRun.Builder run =
        before.toBuilder()
            .setState(State.RUNNING)
            .clearMessage()
            .setClientId(clientId)
            .setOptions(merged(before.getOptions(), request.getOptions()));
    if (request.getSkipNodeId().equals(step.getNodeId())) {
      run.addSkippedNodeIds(step.getNodeId());
      return MaintenanceStep.to(MaintenanceQueue.next(run, state, facts.leader(), now))
          .with(release(step));
    }
    run.getCurrentBuilder()
        .setPhase(resumedPhase(before))
        .setSince(Durations.toWire(now))
        .clearHealthySince();
    return MaintenanceStep.to(run.build());
  }

  private Phase resumedPhase(MaintenanceRun run) {
    NodeMaintenance step = run.getCurrent();
    boolean stopped = run.getState() == State.STOPPED;
    boolean interrupted = step.getPhase() == Phase.COMMAND && !stopped && step.getReboot();
    if (interrupted || (step.getPhase() == Phase.REBOOTING && stopped)) {
      return Phase.RESUMING;
    }
    if (step.getPhase() == Phase.DRAINING && !stopped && missedDeadline(step)) {
      return Phase.DRAINING; // a new drain would hide the missed deadline from the operator
    }
    return step.getPhase() == Phase.COMMAND || step.getPhase() == Phase.DRAINING
        ? Phase.CHECKING
        : step.getPhase();
  }

  private boolean missedDeadline(NodeMaintenance step) {
    return state
        .nodes()
        .find(new NodeId(step.getNodeId()))
        .filter(node -> !MaintenanceDrains.forced(state, node, now).isEmpty())
        .isPresent();
  }

  /** Ends the run. A node whose command has started stays drained, because it may be broken. */
  public MaintenanceStep abort() throws RejectedException {
    MaintenanceRun run = unfinished("abort");
    NodeMaintenance step = run.getCurrent();
    boolean staysDrained = keepsDrained(step) && step.getCommandStarted();
    String message =
        "the maintenance was aborted at node "
            + currentName(state, run)
            + (staysDrained
                ? ", which stays drained until you run 'swarm node update --availability active %s'"
                    .formatted(NodeNames.argument(state, new NodeId(step.getNodeId())))
                : "");
    return MaintenanceStep.to(
            run.toBuilder()
                .setState(State.ABORTED)
                .setMessage(message)
                .setCurrent(step.toBuilder().clearProblemsBefore())
                .build())
        .with(staysDrained ? Effect.NONE : release(step));
  }

  static MaintenanceStep stop(Snapshot state, MaintenanceRun run, String why) {
    String message =
        "the maintenance stopped at node %s%s: %s"
            .formatted(
                currentName(state, run),
                keepsDrained(run.getCurrent()) ? ", which stays drained" : "",
                why);
    return MaintenanceStep.to(
        run.toBuilder()
            .setState(State.STOPPED)
            .setMessage(Excerpt.of(message, MESSAGE_BYTES_MAX))
            .build());
  }

  private static Effect release(NodeMaintenance step) {
    return keepsDrained(step) || step.getActivated() ? Effect.RESTORE_AVAILABILITY : Effect.NONE;
  }

  /** Whether the run has drained the node and has not restored its availability yet. */
  private static boolean keepsDrained(NodeMaintenance step) {
    return step.getDrained() && step.getPhase() != Phase.RECOVERING;
  }

  private static String currentName(Snapshot state, MaintenanceRun run) {
    return state.nodeName(new NodeId(run.getCurrent().getNodeId()));
  }

  private MaintenanceRun unfinished(String action) throws RejectedException {
    if (!isUnfinished(run())) {
      throw refused("cannot " + action + " maintenance: the swarm has no unfinished run");
    }
    return run();
  }

  static boolean isUnfinished(MaintenanceRun run) {
    return run.getState() == State.RUNNING || run.getState() == State.STOPPED;
  }

  private MaintenanceRun run() {
    return MaintenanceRecord.of(state);
  }

  /** Not {@code mergeFrom}, which would combine the seconds and nanoseconds of two durations. */
  private static MaintenanceOptions merged(MaintenanceOptions base, MaintenanceOptions given)
      throws RejectedException {
    MaintenanceOptions.Builder builder = base.toBuilder();
    given.getAllFields().forEach(builder::setField);
    MaintenanceOptions options = builder.build();
    requireInRange("drain deadline", options.getDrainDeadline(), Duration.ofSeconds(1));
    requireInRange("timeout", options.getTimeout(), Duration.ofSeconds(1));
    requireInRange("monitor period", options.getMonitor(), Duration.ZERO);
    return options;
  }

  private static void requireInRange(String what, com.google.protobuf.Duration value, Duration min)
      throws RejectedException {
    Duration duration = Durations.toJava(value);
    if (duration.compareTo(min) < 0 || duration.compareTo(DURATION_MAX) > 0) {
      throw invalid(
          "the %s of maintenance must be between %d s and %d h"
              .formatted(what, min.toSeconds(), DURATION_MAX.toHours()));
    }
  }

  private static RejectedException invalid(String message) {
    return new RejectedException(Rejection.invalid(message));
  }

  private static RejectedException refused(String message) {
    return new RejectedException(new Rejection(Rejection.Kind.FAILED_PRECONDITION, message));
  }
}
