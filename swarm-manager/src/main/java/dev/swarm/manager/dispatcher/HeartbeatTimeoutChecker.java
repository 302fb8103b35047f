package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the agents whose heartbeats have timed out.
 *
 * <p>If a periodic check runs late, at most two check intervals count toward the timeouts. If this
 * manager's process was paused, every timeout restarts. Agents get extra time to register again
 * after a long pause, or if the manager that forwards their calls is unreachable.
 */
final class HeartbeatTimeoutChecker {
  static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** Agents reconnect to a manager within this time, which exceeds any agent's backoff (8 s). */
  static final Duration REGISTER_WITHIN = Duration.ofSeconds(12);

  private HeartbeatTimeoutChecker() {}

  /**
   * Checks all sessions once.
   *
   * @param extension the time added to a node's timeout
   * @param hears whether this manager is connected to the given manager
   * @param suspect called for a Docker Engine node that has become unresponsive and may be probed
   * @return the nodes whose heartbeats have timed out, which the caller must still confirm
   */
  static List<NodeId> findTimedOut(
      Collection<AgentSession> sessions,
      Function<NodeId, Duration> extension,
      PauseDetector.ElapsedTime elapsedTime,
      Predicate<NodeId> hears,
      Consumer<AgentSession> suspect) {
    List<NodeId> down = new ArrayList<>();
    long countedNanos = elapsedTime.counted().toNanos();
    for (AgentSession session : sessions) {
      HeartbeatTiming plan = session.plan();
      Duration timeout = session.isNative ? plan.timeout() : plan.dockerEngineTimeout();
      long ageNanos =
          elapsedTime.paused()
              ? session.setHeartbeatAge(ageAfterPause(timeout, elapsedTime.pause()).toNanos())
              : session.advanceHeartbeatAge(countedNanos);
      if (ageNanos <= plan.periodNanos()) {
        // No heartbeat is due. This is true of nearly all sessions, so it allocates nothing.
        session.suspected(false);
        continue;
      }
      Duration silence = Duration.ofNanos(ageNanos);
      if (hasLostRelay(session, hears)) {
        session.markRelayLost();
      }
      if (session.isRelayLost()) {
        silence = silence.minus(REGISTER_WITHIN);
      }
      silence = silence.minus(extension.apply(session.node));
      if (session.isNative
          ? silence.compareTo(timeout) > 0
          : isDown(session, timeout, silence, suspect)) {
        down.add(session.node);
      }
    }
    return down;
  }

  /**
   * Returns each node's time since its last heartbeat, minus its timeout extension, so that the
   * next leader can continue the timeouts. Omits nodes that need longer to register: Docker Engine
   * nodes, nodes whose forwarding manager is unreachable, and nodes still on a longer heartbeat
   * period.
   */
  static Map<NodeId, Duration> agesForNextLeader(
      Collection<AgentSession> sessions,
      HeartbeatTiming plan,
      Function<NodeId, Duration> extension) {
    return sessions.stream()
        .filter(session -> session.isNative && !session.isRelayLost())
        .filter(session -> session.plan().period().compareTo(plan.period()) <= 0)
        .collect(
            Collectors.toMap(
                session -> session.node,
                session -> less(session.heartbeatAge(), extension.apply(session.node))));
  }

  /** The agents that have missed two heartbeats, each with the time left until it is Down. */
  static Map<NodeId, Duration> suspects(
      Collection<AgentSession> sessions, Function<NodeId, Duration> extension) {
    return sessions.stream()
        .filter(
            session ->
                session.heartbeatAge().compareTo(session.plan().period().multipliedBy(2)) > 0)
        .collect(
            Collectors.toMap(
                session -> session.node,
                session ->
                    less(
                        limit(session).plus(extension.apply(session.node)),
                        session.heartbeatAge())));
  }

  private static Duration limit(AgentSession session) {
    Duration timeout =
        session.isNative
            ? session.plan().timeout()
            : session
                .plan()
                .dockerEngineTimeout()
                .multipliedBy(session.hostAnswers() ? HeartbeatTiming.REACHABLE_HOST_FACTOR : 1);
    return session.isRelayLost() ? timeout.plus(REGISTER_WITHIN) : timeout;
  }

  /** Returns {@code whole - part}, or zero if that is negative. */
  static Duration less(Duration whole, Duration part) {
    return whole.compareTo(part) > 0 ? whole.minus(part) : Duration.ZERO;
  }

  /** Returns whether the agent's calls are forwarded by a remote manager that is unreachable. */
  private static boolean hasLostRelay(AgentSession session, Predicate<NodeId> hears) {
    return !session.relay.equals(NodeId.NONE)
        && !session.relay.equals(session.node)
        && !hears.test(session.relay);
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

  private static boolean isDown(
      AgentSession session, Duration timeout, Duration silence, Consumer<AgentSession> suspect) {
    // Duration.dividedBy and multipliedBy use BigDecimal, which is too slow for thousands of nodes.
    boolean suspected = silence.plus(silence).compareTo(timeout) > 0;
    if (session.suspected(suspected)) {
      suspect.accept(session);
    }
    return silence.compareTo(timeout) > 0
        && (!session.hostAnswers()
            || silence.compareTo(timeout.multipliedBy(HeartbeatTiming.REACHABLE_HOST_FACTOR)) > 0);
  }
}
