package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.cluster.HeartbeatPeriods;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestrator.MassFailure;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.ControlLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's failure detector: marks nodes Down if they miss their heartbeats or do not register
 * with a new leader. Confined to the dispatcher's event loop.
 */
final class NodeFailureDetector {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFailureDetector.class);

  /**
   * The normal time that a new leader waits for nodes to register; see {@link
   * PendingRegistrations}.
   */
  static final Duration REGISTER_WITHIN = HeartbeatTimeoutChecker.REGISTER_WITHIN;

  /** The longest wait for the receive backlog to drain before nodes are marked Down anyway. */
  static final Duration CATCH_UP_WITHIN = Duration.ofSeconds(5);

  /**
   * The time allowed for a received request to be handled. Heartbeats normally run on the I/O
   * thread, but registrations are handed to the dispatcher's event loop.
   */
  private static final Duration HANDED_ON_WITHIN = Duration.ofMillis(20);

  private static final Duration DOWN_RETRY = Duration.ofMillis(500);
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(800);

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final AgentSessions sessions;
  private final Supplier<HeartbeatTiming> plan;
  private final HostProbe probe;
  private final Executor probes;
  private final ReceiveBacklog backlog;
  private final PauseDetector pauses;
  private final Set<NodeId> confirming = new HashSet<>();
  private final Set<NodeId> registering = new HashSet<>();
  private final PendingRegistrations pendingRegistrations = new PendingRegistrations();
  private final DisconnectedNodeTracker disconnected;
  private AdaptiveTimeouts timeouts = new AdaptiveTimeouts();

  /** How long after this leader's election a node may still use the previous heartbeat period. */
  private Duration formerPeriod = Duration.ZERO;

  private boolean overloaded;
  private boolean held;
  private boolean watching;
  private volatile boolean massReturn;
  private @Nullable Cancellable ticks;

  /**
   * Creates a detector.
   *
   * @param plan supplies the heartbeat timeouts
   * @param probes runs blocking host probes
   * @param backlog signals when all received heartbeats are processed
   */
  NodeFailureDetector(
      ControlLoop control,
      EventLoop events,
      Clock clock,
      AgentSessions sessions,
      Supplier<HeartbeatTiming> plan,
      HostProbe probe,
      Executor probes,
      ReceiveBacklog backlog) {
    this.control = control;
    this.events = events;
    this.clock = clock;
    this.sessions = sessions;
    this.plan = plan;
    this.probe = probe;
    this.probes = probes;
    this.backlog = backlog;
    disconnected = new DisconnectedNodeTracker(events, probe, probes);
    pauses =
        new PauseDetector(HeartbeatTimeoutChecker.CHECK_INTERVAL, clock.nanoTime(), clock.now());
  }

  void stop() {
    watching = false;
    massReturn = false;
    if (ticks != null) {
      ticks.cancel();
      ticks = null;
    }
  }

  /** Starts failure detection. Ready nodes become Unknown until they register with this leader. */
  void start() {
    stop();
    List<NodeId> ready =
        control.snapshot().nodes().stream().filter(Node::isReady).map(Node::id).sorted().toList();
    for (List<NodeId> some : NodeDecisions.lots(control.snapshot(), ready)) {
      control.submit(NodeDecisions.unknown(some));
    }
    watching = true;
    timeouts = new AdaptiveTimeouts();
    formerPeriod =
        control
            .snapshot()
            .cluster()
            .map(cluster -> HeartbeatPeriods.remaining(cluster.object(), clock.now()))
            .orElse(Duration.ZERO);
    pendingRegistrations.begin(clock.nanoTime());
    disconnected.clear();
    control.snapshot().nodes().stream().filter(Node::isOnBreak).forEach(this::nodeDisconnected);
    ignoreElapsedTime(); // no checks ran while this manager was a follower
    tick();
  }

  /** Counts the time since the last check neither toward timeouts nor as a pause. */
  void ignoreElapsedTime() {
    pauses.measure(clock.nanoTime(), clock.now());
  }

  private void tick() {
    if (!watching) {
      return;
    }
    ticks = events.schedule(HeartbeatTimeoutChecker.CHECK_INTERVAL, this::tick);
    PauseDetector.ElapsedTime elapsedTime = pauses.measure(clock.nanoTime(), clock.now());
    if (elapsedTime.paused()) {
      LOG.warn(
          "this manager's process was paused for {} ms by the host or by garbage collection:"
              + " resetting the heartbeat timeout of every node",
          elapsedTime.pause().toMillis());
    }
    adaptTimeouts(elapsedTime);
    if (control.snapshot().holdsStill()) {
      massReturn = false;
      pendingRegistrations
          .restart(); // During a restore no node is marked Down, as that would reschedule tasks.
      return;
    }
    confirmTimeouts(
        HeartbeatTimeoutChecker.findTimedOut(
            sessions.all(), timeouts::extension, elapsedTime, control::hears, this::probe));
    if (elapsedTime.paused() && !pendingRegistrations.isOver()) {
      pendingRegistrations.restart();
    }
    pendingRegistrations.advance(elapsedTime.counted());
    pendingRegistrations.countSessions(sessions.all().size());
    massReturn = pendingRegistrations.isMassReturnUnderWay(PendingRegistrations.RECONNECT_WITHIN);
    Duration extension = awaitedExtension();
    confirmMissing(
        pendingRegistrations.takeTimedOut(plan.get().timeout().plus(extension)),
        "the node became unreachable together with the previous leader");
    confirmMissing(
        disconnected.takeExpired(elapsedTime.counted()),
        "the node's daemon stopped and did not restart in time");
    if (pendingRegistrations.ends(plan.get().registerWithin().plus(extension))) {
      List<NodeId> missing =
          control.snapshot().nodes().stream()
              .filter(NodeFailureDetector::hasRegisteredBefore)
              .map(Node::id)
              .sorted()
              .toList();
      declareMissing(missing, "the node did not register with the new leader in time");
    }
  }

  /** Returns whether many nodes are registering with this new leader. Thread-safe. */
  boolean isMassReturnUnderWay() {
    return massReturn;
  }

  private void adaptTimeouts(PauseDetector.ElapsedTime elapsedTime) {
    timeouts.checked(elapsedTime);
    for (AgentSession session : sessions.all()) {
      // After a pause of this manager, a late heartbeat says nothing about the node.
      if (!elapsedTime.paused() && session.beats() != session.beatsSeen()) {
        noteIfLate(session);
      }
    }
    boolean now = !timeouts.extension().isZero();
    if (now && !overloaded) {
      LOG.warn(
          "this manager or its network is overloaded: node heartbeat timeouts are extended so that"
              + " healthy nodes are not marked Down");
    } else if (overloaded && !now) {
      LOG.info(
          "this manager is no longer overloaded: node heartbeat timeouts are no longer extended");
    }
    overloaded = now;
  }

  private void noteIfLate(AgentSession session) {
    if (session.isOverdue()) {
      timeouts.late(session.node, sessions.all().size());
    }
  }

  /**
   * Waits for this manager to process the messages that it has already received, then marks Down
   * the nodes in {@code silent} that still have not registered.
   */
  private void confirmMissing(List<NodeId> silent, String why) {
    if (!silent.isEmpty()) {
      afterBacklogDrained(() -> declareMissing(silent, why));
    }
  }

  private void declareMissing(List<NodeId> nodes, String why) {
    Snapshot now = control.snapshot();
    List<NodeId> missing =
        nodes.stream()
            .filter(
                id -> !sessions.contains(id) && !registering.contains(id) && !disconnected.has(id))
            .filter(id -> now.nodes().find(id).filter(node -> !node.isDown()).isPresent())
            .toList();
    if (watching && !missing.isEmpty()) {
      declareDown(missing, why);
    }
  }

  /**
   * Notes that a node's registration is being committed, so that the node is not marked Down
   * meanwhile.
   */
  void registers(NodeId node) {
    AgentSession former = sessions.get(node);
    if (registering.add(node) && former != null) {
      noteIfLate(former);
    }
  }

  /**
   * Notes that a node's registration has finished. If it opened a session, cancels the node's
   * deadlines for registering or restarting.
   */
  void registered(NodeId node) {
    registering.remove(node);
    if (sessions.contains(node)) {
      pendingRegistrations.registered(node);
      disconnected.end(node);
      if (timeouts.registered(node)) {
        LOG.info(
            "node {} reconnected soon after being marked Down: the node's heartbeat timeout is"
                + " temporarily extended by {} ms",
            node,
            timeouts.extension(node).toMillis());
      }
    }
  }

  /** Starts the grace period in which a Disconnected node keeps its tasks without heartbeats. */
  void nodeDisconnected(Node node) {
    disconnected.begin(node, Duration.between(node.status().since(), clock.now()));
  }

  /** Stores the leader's report of each node's time since its last heartbeat. */
  void storeLeaderReport(Map<NodeId, Duration> silences) {
    pendingRegistrations.storeLeaderReport(silences, clock.nanoTime());
  }

  /**
   * Returns the time since each node's last heartbeat, so that the next leader can continue the
   * timeouts. Empty if the heartbeat timeout plus 2 s exceeds the 12 s that a new leader gives
   * nodes to register.
   */
  Map<NodeId, Duration> silences() {
    Duration patience = plan.get().timeout().plus(PendingRegistrations.RECONNECT_WITHIN);
    if (!watching || patience.compareTo(REGISTER_WITHIN) > 0) {
      return Map.of();
    }
    Map<NodeId, Duration> silences = pendingRegistrations.silences(awaitedExtension());
    silences.putAll(
        HeartbeatTimeoutChecker.agesForNextLeader(sessions.all(), plan.get(), timeouts::extension));
    return silences;
  }

  /**
   * Marks the nodes in {@code silent} Down if they still have no heartbeat once this manager has
   * processed the messages already received. Heartbeats may wait in sockets and queues behind other
   * nodes' TLS handshakes.
   */
  private void confirmTimeouts(List<NodeId> silent) {
    Map<AgentSession, Long> beats = new LinkedHashMap<>();
    for (NodeId id : silent) {
      AgentSession session = sessions.get(id);
      if (session != null && confirming.add(id)) {
        beats.put(session, session.beatsSeen());
      }
    }
    if (beats.isEmpty()) {
      return;
    }
    afterBacklogDrained(() -> markDownIfNoHeartbeat(beats));
  }

  private void afterBacklogDrained(Runnable sentence) {
    Runnable verdict = once(() -> events.schedule(HANDED_ON_WITHIN, sentence));
    events.schedule(CATCH_UP_WITHIN, verdict);
    backlog.caughtUp().whenComplete((done, failure) -> verdict.run());
  }

  private static Runnable once(Runnable task) {
    AtomicBoolean done = new AtomicBoolean();
    return () -> {
      if (done.compareAndSet(false, true)) {
        task.run();
      }
    };
  }

  private void markDownIfNoHeartbeat(Map<AgentSession, Long> beats) {
    List<NodeId> silent = new ArrayList<>();
    beats.forEach(
        (session, heard) -> {
          confirming.remove(session.node);
          // A node whose registration waits for a commit is alive.
          if (sessions.get(session.node) == session
              && session.beats() == heard
              && !registering.contains(session.node)) {
            silent.add(session.node);
          }
        });
    if (watching && !silent.isEmpty()) {
      declareDown(silent, "heartbeat failure");
    }
  }

  private void declareDown(List<NodeId> nodes, String why) {
    for (NodeId id : nodes) {
      LOG.warn("node {} is down: {}", id, why);
      timeouts.down(id);
      sessions.drop(id, "node must disconnect");
    }
    Map<NodeId, Duration> suspects = suspects();
    List<List<NodeId>> lots = NodeDecisions.lots(control.snapshot(), nodes);
    lots.stream()
        .skip(1)
        .flatMap(List::stream)
        .forEach(later -> suspects.put(later, Duration.ZERO));
    lots.forEach(some -> recordDown(some, why, suspects));
  }

  /** The nodes that may be about to fail, each with the time left until it is marked Down. */
  private Map<NodeId, Duration> suspects() {
    Map<NodeId, Duration> suspects =
        new HashMap<>(HeartbeatTimeoutChecker.suspects(sessions.all(), timeouts::extension));
    if (!pendingRegistrations.isOver()) {
      Duration timeout = plan.get().timeout().plus(awaitedExtension());
      Duration registerWithin = plan.get().registerWithin().plus(awaitedExtension());
      control.snapshot().nodes().stream()
          .filter(node -> node.status().state() == Node.State.UNKNOWN && hasRegisteredBefore(node))
          .map(Node::id)
          .filter(id -> !sessions.contains(id))
          .forEach(id -> suspects.put(id, pendingRegistrations.left(id, timeout, registerWithin)));
    }
    return suspects;
  }

  private static boolean hasRegisteredBefore(Node node) {
    return !node.description().getHostname().isEmpty();
  }

  /**
   * Returns the extra time that nodes get to register with this new leader. It allows for leader
   * overload and for nodes that still use an earlier heartbeat period.
   */
  private Duration awaitedExtension() {
    return timeouts.extension().plus(formerPeriod);
  }

  private void recordDown(List<NodeId> nodes, String why, Map<NodeId, Duration> suspects) {
    control
        .submit(NodeDecisions.down(nodes, why, suspects))
        .whenComplete(
            (count, failure) ->
                events.execute(
                    () -> {
                      if (failure == null) {
                        logReschedulingHold();
                      } else {
                        events.schedule(DOWN_RETRY, () -> declareDownAgain(nodes, why));
                      }
                    }));
  }

  // Their sessions are closed, so no later check would mark these nodes Down.
  private void declareDownAgain(List<NodeId> nodes, String why) {
    List<NodeId> silent = nodes.stream().filter(id -> !sessions.contains(id)).toList();
    if (watching && !silent.isEmpty()) {
      declareDown(silent, why);
    }
  }

  private void logReschedulingHold() {
    boolean now = MassFailure.heldUntil(control.snapshot()).isAfter(clock.now());
    if (now && !held) {
      LOG.warn(
          "more than a third of the nodes went down at the same time: their tasks are not"
              + " rescheduled until {}",
          MassFailure.heldUntil(control.snapshot()));
    }
    held = now;
  }

  private void probe(AgentSession session) {
    LOG.info(
        "no heartbeat from node {}: checking whether the node's host is reachable", session.node);
    probes.execute(
        () -> {
          if (probe.answers(session.addr, PROBE_TIMEOUT)) {
            session.hostAnswered();
          }
        });
  }
}
