package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.NodeReturn;
import dev.swarm.core.report.maintenance.MaintenanceRecord;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the agents' sessions, records their heartbeats, and ends the session of a daemon that stops
 * gracefully. Thread-safe.
 */
final class AgentRegistrar {
  private static final Logger LOG = LoggerFactory.getLogger(AgentRegistrar.class);

  /**
   * How long session messages advertise gossip peers to a Docker Engine node, which contacts them
   * immediately.
   */
  static final Duration ADVERTISE_PEERS_FOR = Duration.ofSeconds(5);

  /** With fewer sessions, heartbeats are too rare to be worth grouping. */
  private static final int ALIGNED_SESSIONS_MIN = 50;

  /** A heartbeat is late if it arrives this long after it was due. */
  private static final Duration LATE_HEARTBEAT = Duration.ofMillis(700);

  private static final String NOT_LEADING = "this manager is not the leader";

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final IdSource ids;
  private final AgentSessions sessions;
  private final BooleanSupplier leading;
  private final Supplier<HeartbeatTiming> plan;
  private final AgentNotifier notifier;
  private final NodeFailureDetector failureDetector;
  private final DockerEngineRestarts engineRestarts;
  private final RegistrationRateLimiter registrations;
  private final CloneGuard clones;
  private final HeardBeats heartbeats;

  AgentRegistrar(
      DispatcherContext context,
      IdSource ids,
      Supplier<HeartbeatTiming> plan,
      AgentNotifier notifier,
      NodeFailureDetector failureDetector,
      DockerEngineRestarts engineRestarts) {
    control = context.control();
    events = context.events();
    clock = context.clock();
    sessions = context.sessions();
    leading = context.leading();
    this.ids = ids;
    this.plan = plan;
    this.notifier = notifier;
    this.failureDetector = failureDetector;
    this.engineRestarts = engineRestarts;
    registrations = new RegistrationRateLimiter(clock::nanoTime);
    clones = new CloneGuard(clock::nanoTime);
    heartbeats = new HeardBeats(clock, clones);
  }

  HeardBeats heard() {
    return heartbeats;
  }

  Cancellable session(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    events.execute(() -> register(node, addr, relay, request, receiver));
    return () ->
        events.execute(() -> {
          // A closed stream does not mean a failed node: only missed heartbeats do.
          AgentSession session = sessions.get(node);
          if (session != null && session.messages == receiver) {
            session.streamClosed = true;
            LOG.debug("node {} closed its session with this manager", node);
          }
        });
  }

  private void register(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    if (!leading.getAsBoolean()) {
      receiver.closed(NOT_LEADING);
      return;
    }
    if (ReadmissionGate.refuses(control.snapshot(), node)) {
      String hostname = request.getDescription().getHostname();
      control
          .submit(ReadmissionGate.recordRequest(node, hostname, addr))
          .whenComplete((_, _) ->
              events.execute(() -> receiver.closed(SessionError.readmissionOf(node.value()))));
      return;
    }
    AgentSession now = sessions.get(node);
    // This comes before the rate limit, which a copy must not use up.
    Optional<AgentSession> live = Optional.ofNullable(now).filter(this::isLive);
    Optional<String> refusal =
        control
            .snapshot()
            .nodes()
            .find(node)
            .flatMap(known -> clones.refusal(known, addr, request, live));
    if (refusal.isPresent()) {
      receiver.closed(refusal.get());
      return;
    }
    boolean resumesSession = !request.getSessionId().isEmpty();
    NodeDescription description = request.getDescription();
    if (!registrations.permits(node, resumesSession, clock.nanoTime())) {
      if (now != null) {
        now.recordHeartbeat(
            now.plan(),
            clock.nanoTime()); // the node is alive, and this limit keeps it from sending heartbeats
      }
      receiver.closed("node " + node + " exceeded rate limit count of registrations");
      return;
    }
    failureDetector.registers(node);
    engineRestarts.registers(control.snapshot(), node, request);
    if (request.getSessionId().isEmpty() && MaintenanceRecord.watches(control.snapshot(), node)) {
      var _ = control.submit(MaintenanceRecord.agentStarted(node));
    }
    control
        .submit(NodeReturn.awaitingReports(node, NodeDecisions.register(node, description, addr)))
        .whenComplete((registered, failure) ->
            events.execute(() -> {
              if (failure != null) {
                receiver.closed(String.valueOf(failure.getMessage()));
              } else {
                open(node, addr, relay, request, receiver);
              }
              failureDetector.registered(node);
            }));
  }

  private boolean isLive(AgentSession session) {
    Duration due = session.period().plus(LATE_HEARTBEAT);
    return !session.streamClosed
        && session.heartbeats() > 0
        && heartbeats.silence(session.node).filter(age -> age.compareTo(due) <= 0).isPresent();
  }

  private void open(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    if (!leading.getAsBoolean()) {
      // Leadership was lost during the commit, and all sessions are already closed.
      receiver.closed(NOT_LEADING);
      return;
    }
    boolean isNative = AgentSession.isNative(request.getDescription());
    AgentSession session =
        new AgentSession(
            node, ids.next(), addr, relay, isNative, plan.get(), clock.nanoTime(), receiver);
    session.viaLocalManager =
        isNative
            && control.sinceReply(node).isPresent()
            && (relay.equals(node) || control.isLeader(node));
    sessions.open(session);
    session.advertisesPeers = !isNative;
    session.machine = request.getMachine();
    session.acceptsRequests = request.getAcceptsRequests();
    notifier.nodeChanged(node);
    notifier.sendSession(session, true);
    if (session.advertisesPeers) {
      events.schedule(ADVERTISE_PEERS_FOR, () -> stopAdvertisingPeers(session));
    }
    LOG.debug("node {} registered from {}", node, addr);
  }

  private void stopAdvertisingPeers(AgentSession session) {
    session.advertisesPeers = false;
    if (session.isOpen() && leading.getAsBoolean()) {
      notifier.sendSession(session, false);
    }
  }

  CompletionStage<HeartbeatResponse> heartbeat(NodeId node, HeartbeatRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null || !session.isOpen()) {
      return AgentSessions.invalidSession();
    }
    HeartbeatTiming given = plan.get();
    session.recordHeartbeat(given, clock.nanoTime());
    heartbeats.recordHeartbeat(node, request);
    Duration period =
        sessions.all().size() < ALIGNED_SESSIONS_MIN || session.viaLocalManager
            ? session.period()
            : given.alignedPeriod(clock.nanoTime());
    return CompletableFuture.completedFuture(
        HeartbeatResponse.newBuilder()
            .setPeriod(Durations.toWire(period))
            .setUnconfirmedMillis(control.sinceConfirmed().toMillis())
            .build());
  }

  CompletionStage<TakeBreakResponse> takeBreak(NodeId node, TakeBreakRequest request) {
    if (request.hasEnded()) {
      return control
          .submit(NodeDecisions.tasksEnded(node, request.getEnded()))
          .thenApply(_ -> TakeBreakResponse.getDefaultInstance());
    }
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return AgentSessions.invalidSession();
    }
    return control
        .submit(NodeDecisions.takeBreak(node))
        .thenApplyAsync(
            away -> {
              sessions.drop(session, "the node's daemon is stopping gracefully");
              away.ifPresent(failureDetector::nodeDisconnected);
              return TakeBreakResponse.getDefaultInstance();
            },
            events::execute);
  }
}
