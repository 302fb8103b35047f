package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the agents whose heartbeats have timed out.
 *
 * <p>If a periodic check runs late, at most 0.1 s of the delay counts toward the timeouts. If this
 * manager's process was paused, every timeout restarts. Agents get extra time to register again
 * after a long pause, or if the manager that forwards their calls is unreachable.
 */
final class HeartbeatTimeoutChecker {
  static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** The interval while no timeout is near. Checks continue, because they reveal pauses. */
  static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /** Raft's heartbeat period exceeds the agents' by this much. */
  private static final Duration RAFT_PERIOD_EXCESS = Duration.ofMillis(200);

  /** Agents reconnect to a manager within this time, which exceeds any agent's backoff (8 s). */
  static final Duration REGISTER_WITHIN = Duration.ofSeconds(12);

  private HeartbeatTimeoutChecker() {}

  /**
   * Checks all sessions once.
   *
   * @param isConnectedTo whether this manager is connected to the given manager
   * @return the nodes whose heartbeats have timed out, which the caller must still confirm
   */
  static List<NodeId> findTimedOut(
      Collection<AgentSession> sessions,
      PauseDetector.ElapsedTime elapsedTime,
      Predicate<NodeId> isConnectedTo,
      Function<NodeId, Optional<Duration>> sinceReply) {
    List<NodeId> down = new ArrayList<>();
    long countedNanos = elapsedTime.counted().toNanos();
    for (AgentSession session : sessions) {
      HeartbeatTiming plan = session.plan();
      Duration timeout = session.timeout();
      long ageNanos =
          elapsedTime.paused()
              ? session.setHeartbeatAge(ageAfterPause(timeout, elapsedTime.pause()).toNanos())
              : session.advanceHeartbeatAge(
                  countedNanos,
                  elapsedTime.nowNanos(),
                  sinceRaftReply(session, elapsedTime.nowNanos(), sinceReply));
      if (ageNanos <= plan.periodNanos()) {
        // No heartbeat is due. This is true of nearly all sessions, so it allocates nothing.
        continue;
      }
      Duration heartbeatAge = Duration.ofNanos(ageNanos);
      if (hasLostRelay(session, isConnectedTo)) {
        session.allowReconnect();
      }
      if (heartbeatAge.compareTo(limit(session)) > 0) {
        down.add(session.node);
      }
    }
    return down;
  }

  /** A manager's replies stop counting for an agent that has missed two heartbeats of its own. */
  private static long sinceRaftReply(
      AgentSession session, long nowNanos, Function<NodeId, Optional<Duration>> sinceReply) {
    return session.viaLocalManager
            && Duration.ofNanos(session.sinceHeartbeat(nowNanos) / 2)
                    .compareTo(HeartbeatTiming.SMALL_CLUSTER_PERIOD_MAX)
                <= 0
        ? sinceReply
            .apply(session.node)
            .map(age -> age.minus(RAFT_PERIOD_EXCESS).toNanos())
            .orElse(Long.MAX_VALUE)
        : Long.MAX_VALUE;
  }

  /** Returns the wait for the next check: short in the last second before a timeout. */
  static Duration interval(Collection<AgentSession> sessions) {
    return sessions.stream()
            .anyMatch(session ->
                session.heartbeatAge().plus(IDLE_INTERVAL).compareTo(session.timeout()) > 0)
        ? CHECK_INTERVAL
        : IDLE_INTERVAL;
  }

  /** The agents that have missed two heartbeats, each with the time left until it is Down. */
  static Map<NodeId, Duration> suspects(Collection<AgentSession> sessions) {
    return sessions.stream()
        .filter(session ->
            session.heartbeatAge().compareTo(session.plan().period().multipliedBy(2)) > 0)
        .collect(
            Collectors.toMap(
                session -> session.node, session -> less(limit(session), session.heartbeatAge())));
  }

  private static Duration limit(AgentSession session) {
    Duration timeout = session.timeout();
    return session.mayBeReconnecting() ? timeout.plus(REGISTER_WITHIN) : timeout;
  }

  /** Returns {@code whole - part}, or zero if that is negative. */
  static Duration less(Duration whole, Duration part) {
    return whole.compareTo(part) > 0 ? whole.minus(part) : Duration.ZERO;
  }

  /** Returns whether the agent's calls are forwarded by a remote manager that is unreachable. */
  private static boolean hasLostRelay(AgentSession session, Predicate<NodeId> isConnectedTo) {
    return !session.relay.equals(NodeId.NONE)
        && !session.relay.equals(session.node)
        && !isConnectedTo.test(session.relay);
  }

  /**
   * After this manager's process was paused, each agent's time since its last heartbeat is reset to
   * this value. It is zero or, after a long pause, negative, which gives the agent extra time to
   * reconnect.
   */
  private static Duration ageAfterPause(Duration timeout, Duration pause) {
    boolean noticed = pause.compareTo(timeout) > 0 && timeout.compareTo(REGISTER_WITHIN) < 0;
    return noticed ? timeout.minus(REGISTER_WITHIN) : Duration.ZERO;
  }
}
