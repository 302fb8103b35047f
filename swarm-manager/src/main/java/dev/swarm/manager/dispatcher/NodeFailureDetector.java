package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.control.cluster.HeartbeatPeriods;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestration.MassFailure;
import dev.swarm.manager.loop.ControlLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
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

  /** After this time, the agent may have stopped waiting for its session. */
  private static final Duration SLOW_REGISTRATION = Duration.ofSeconds(1);

  private static final Duration DOWN_RETRY = Duration.ofMillis(500);

  /**
   * A node that runs the Swarm daemon finds a new leader within this time of losing its session.
   */
  static final Duration RECONNECT_WITHIN = Duration.ofSeconds(2);

  /** The previous leader was unresponsive for at least this long before the election. */
  static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  /** How long a daemon that stopped gracefully may take to restart. */
  static final Duration RESTART_WITHIN = Duration.ofSeconds(60);

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final AgentSessions sessions;
  private final Supplier<HeartbeatTiming> plan;

  private final ReceiveBacklog backlog;
  private final PauseDetector pauses;
  private final Set<NodeId> confirming = new HashSet<>();
  private final Map<NodeId, Long> registeringSinceNanos = new HashMap<>();
  private PendingRegistrations pending = new PendingRegistrations();

  /** The last other manager that was known to lead, and when it no longer was. */
  private NodeId previousLeader = NodeId.NONE;

  private OptionalLong leaderLostNanos = OptionalLong.empty();

  /** The previous leader, until it registers. */
  private NodeId dueFirst = NodeId.NONE;

  private Duration interval = HeartbeatTimeoutChecker.CHECK_INTERVAL;
  private boolean held;
  private boolean restoring;
  private boolean watching;
  private volatile boolean massReturn;
  private @Nullable Cancellable ticks;

  /**
   * Creates a detector.
   *
   * @param plan supplies the heartbeat timeouts
   * @param backlog signals when all received heartbeats are processed
   */
  NodeFailureDetector(
      ControlLoop control,
      EventLoop events,
      Clock clock,
      AgentSessions sessions,
      Supplier<HeartbeatTiming> plan,
      ReceiveBacklog backlog) {
    this.control = control;
    this.events = events;
    this.clock = clock;
    this.sessions = sessions;
    this.plan = plan;

    this.backlog = backlog;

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
    ignoreElapsedTime(); // no checks ran while this manager was a follower
    expectRegistrations();
    tick();
  }

  void leadership(Leadership now) {
    if (!now.self() && !now.leaderId().isEmpty()) {
      previousLeader = new NodeId(now.leaderId());
      leaderLostNanos = OptionalLong.empty();
    } else if (leaderLostNanos.isEmpty()) {
      leaderLostNanos = OptionalLong.of(clock.nanoTime());
    }
  }

  private void expectRegistrations() {
    pending = new PendingRegistrations();
    HeartbeatTiming timing = plan.get();
    Duration former = formerPeriod();
    Duration soon = timing.timeout().plus(RECONNECT_WITHIN);
    // After a longer time without a leader, agents have backed off or are trying failed managers.
    boolean prompt =
        !previousLeader.isNone()
            && former.isZero()
            && soon.compareTo(REGISTER_WITHIN) <= 0
            && clock.nanoTime() - leaderLostNanos.orElseGet(clock::nanoTime) < soon.toNanos();
    for (Node node : control.snapshot().nodes().values()) {
      if (node.isOnBreak() || (!node.isDown() && hasRegisteredBefore(node))) {
        Duration shorter =
            node.id().equals(previousLeader) ? timing.timeout().minus(ELECTION_TIMEOUT) : soon;
        Duration within =
            prompt && AgentSession.isNative(node.description())
                ? shorter
                : timing.registerWithin().plus(former);
        // A daemon that restarted in time could not register while there was no leader.
        pending.expect(
            node.id(),
            node.isOnBreak() && restartTimeLeft(node).compareTo(within) > 0
                ? restartTimeLeft(node)
                : within);
      }
    }
    dueFirst = prompt ? previousLeader : NodeId.NONE;
    previousLeader = NodeId.NONE;
  }

  /** Returns for how long a node may still use an earlier heartbeat period. */
  private Duration formerPeriod() {
    return control
        .snapshot()
        .cluster()
        .map(cluster -> HeartbeatPeriods.remaining(cluster.object(), clock.now()))
        .orElse(Duration.ZERO);
  }

  /** Counts the time since the last check neither toward timeouts nor as a pause. */
  void ignoreElapsedTime() {
    pauses.measure(interval, clock.nanoTime(), clock.now());
  }

  private void tick() {
    if (!watching) {
      return;
    }
    try {
      check();
    } finally {
      interval =
          pending.isEmpty() && !restoring
              ? HeartbeatTimeoutChecker.interval(sessions.all())
              : HeartbeatTimeoutChecker.CHECK_INTERVAL;
      ticks = events.schedule(interval, this::tick);
    }
  }

  /** Sets a deadline between two checks. */
  private void expect(NodeId node, Duration within) {
    pending.expect(node, within.plus(pauses.sinceCheck(clock.nanoTime())));
  }

  private void check() {
    PauseDetector.ElapsedTime elapsedTime = pauses.measure(interval, clock.nanoTime(), clock.now());
    if (elapsedTime.paused()) {
      LOG.warn(
          "this manager's process was paused for {} ms by the host or by garbage collection:"
              + " resetting the heartbeat timeout of every node",
          elapsedTime.pause().toMillis());
    }
    // During a restore no node is marked Down, as that would reschedule tasks.
    if (control.snapshot().holdsStill()) {
      massReturn = false;
      restoring = true;
      return;
    }
    if (restoring) {
      restoring = false;
      expectRegistrations(); // the end of a restore closes sessions
    }
    // An entry from a partitioned leader can still be committed when the partition ends.
    boolean isolated = control.isIsolated();
    if (isolated) {
      sessions.all().forEach(AgentSession::allowReconnect);
    }
    confirmTimeouts(
        HeartbeatTimeoutChecker.findTimedOut(
            sessions.all(), elapsedTime, control::hears, control::sinceReply));
    if (elapsedTime.paused() || isolated) {
      pending.restart(plan.get().registerWithin());
    }
    List<NodeId> late = pending.advance(elapsedTime.counted(), sessions.all().size());
    massReturn = pending.isMassReturnUnderWay();
    if (!late.isEmpty()) {
      afterBacklogDrained(() -> declareMissing(late));
    }
  }

  /** Returns whether many nodes are registering with this new leader. Thread-safe. */
  boolean isMassReturnUnderWay() {
    return massReturn;
  }

  private void declareMissing(List<NodeId> nodes) {
    Map<String, List<NodeId>> missing = new TreeMap<>();
    for (NodeId id : nodes) {
      Node node = control.snapshot().nodes().get(id);
      if (!watching || node == null || node.isDown() || sessions.contains(id) || pending.has(id)) {
        continue;
      }
      if (registeringSinceNanos.containsKey(id)) {
        expect(id, RECONNECT_WITHIN); // the registration may still fail
      } else {
        String why =
            node.isOnBreak()
                ? "the node's daemon stopped and did not restart in time"
                : "the node did not register with the new leader in time";
        missing.computeIfAbsent(why, key -> new ArrayList<>()).add(id);
      }
    }
    missing.forEach((why, some) -> declareDown(some, why));
  }

  /**
   * Notes that a node's registration is being committed, so that the node is not marked Down
   * meanwhile.
   */
  void registers(NodeId node) {
    registeringSinceNanos.put(node, clock.nanoTime());
  }

  /**
   * Notes that a node's registration has finished. If it opened a session, cancels the node's
   * deadlines for registering or restarting.
   */
  void registered(NodeId node) {
    Long sinceNanos = registeringSinceNanos.remove(node);
    AgentSession session = sessions.get(node);
    if (session != null) {
      if (sinceNanos != null && clock.nanoTime() - sinceNanos > SLOW_REGISTRATION.toNanos()) {
        session.allowReconnect();
      }
      pending.registered(node);
      if (node.equals(dueFirst)) {
        dueFirst = NodeId.NONE;
      }
    }
  }

  /** Starts the grace period in which a Disconnected node keeps its tasks without heartbeats. */
  void nodeDisconnected(Node node) {
    expect(node.id(), restartTimeLeft(node));
  }

  private Duration restartTimeLeft(Node node) {
    Duration passed = Duration.between(node.status().since(), clock.now());
    return passed.isNegative() ? RESTART_WITHIN : RESTART_WITHIN.minus(passed);
  }

  /**
   * Marks the nodes in {@code unresponsive} Down if they still have no heartbeat once this manager
   * has processed the messages already received. Heartbeats may wait in sockets and queues behind
   * other nodes' TLS handshakes.
   */
  private void confirmTimeouts(List<NodeId> unresponsive) {
    Map<AgentSession, Long> heartbeats = new LinkedHashMap<>();
    for (NodeId id : unresponsive) {
      AgentSession session = sessions.get(id);
      if (session != null && confirming.add(id)) {
        heartbeats.put(session, session.heartbeatsSeen());
      }
    }
    if (heartbeats.isEmpty()) {
      return;
    }
    afterBacklogDrained(() -> markDownIfNoHeartbeat(heartbeats));
  }

  private void afterBacklogDrained(Runnable action) {
    Runnable verdict = once(() -> events.schedule(HANDED_ON_WITHIN, action));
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

  private void markDownIfNoHeartbeat(Map<AgentSession, Long> heartbeats) {
    List<AgentSession> silent = new ArrayList<>();
    heartbeats.forEach((session, heartbeatCount) -> {
      confirming.remove(session.node);
      // A node whose registration waits for a commit is alive.
      if (sessions.get(session.node) == session
          && session.heartbeats() == heartbeatCount
          && !registeringSinceNanos.containsKey(session.node)) {
        silent.add(session);
      }
    });
    List<NodeId> unresponsive = new ArrayList<>();
    for (AgentSession session : silent) {
      if (mayBeAbandoned(session)) {
        sessions.drop(session.node, "node must disconnect");
        expect(session.node, REGISTER_WITHIN);
      } else {
        unresponsive.add(session.node);
      }
    }
    if (watching && !unresponsive.isEmpty()) {
      declareDown(unresponsive, "heartbeat failure");
    }
  }

  /**
   * An agent abandons a session that the busy leader answers late, and queues for a new one. That
   * session's timeout can end after the mass return.
   */
  private boolean mayBeAbandoned(AgentSession session) {
    return massReturn || (session.heartbeats() == 0 && pending.hasRecentMassReturn());
  }

  private void declareDown(List<NodeId> nodes, String why) {
    for (NodeId id : nodes) {
      LOG.warn("node {} is down: {}", id, why);
      sessions.drop(id, "node must disconnect");
    }
    // The previous leader is due first, while the agents that used it are still reconnecting.
    Map<NodeId, Duration> suspects = nodes.equals(List.of(dueFirst)) ? new HashMap<>() : suspects();
    List<List<NodeId>> lots = NodeDecisions.lots(control.snapshot(), nodes);
    lots.stream()
        .skip(1)
        .flatMap(List::stream)
        .forEach(later -> suspects.put(later, Duration.ZERO));
    lots.forEach(some -> recordDown(some, why, suspects));
  }

  /** The nodes that may be about to fail, each with the time left until it is marked Down. */
  private Map<NodeId, Duration> suspects() {
    Map<NodeId, Duration> suspects = pending.left();
    suspects
        .keySet()
        .removeIf(id ->
            sessions.contains(id)
                || control.snapshot().nodes().find(id).filter(node -> !node.isOnBreak()).isEmpty());
    suspects.putAll(HeartbeatTimeoutChecker.suspects(sessions.all()));
    return suspects;
  }

  private static boolean hasRegisteredBefore(Node node) {
    return !node.description().getHostname().isEmpty();
  }

  private void recordDown(List<NodeId> nodes, String why, Map<NodeId, Duration> suspects) {
    control
        .submit(NodeDecisions.down(nodes, why, suspects))
        .whenComplete((count, failure) ->
            events.execute(() -> {
              if (failure == null) {
                logReschedulingHold();
              } else {
                events.schedule(DOWN_RETRY, () -> declareDownAgain(nodes, why));
              }
            }));
  }

  // Their sessions are closed, so no later check would mark these nodes Down.
  private void declareDownAgain(List<NodeId> nodes, String why) {
    if (!watching) {
      return;
    }
    List<NodeId> unresponsive = new ArrayList<>();
    for (NodeId id : nodes) {
      if (sessions.contains(id)) {
        continue;
      }
      if (registeringSinceNanos.containsKey(id)) {
        // The registration may still fail.
        events.schedule(DOWN_RETRY, () -> declareDownAgain(List.of(id), why));
      } else {
        unresponsive.add(id);
      }
    }
    if (!unresponsive.isEmpty()) {
      declareDown(unresponsive, why);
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
}
