package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the deadlines by which nodes without a session must register: after an election, and after
 * a daemon stopped gracefully. No deadline expires while many nodes are registering with a new
 * leader (a mass return).
 */
final class PendingRegistrations {
  /** With fewer sessions, the returning nodes cannot overload the leader. */
  static final int MASS_RETURN_SESSIONS_MIN = 50;

  /** A mass return ends when the number of sessions has not grown for this long. */
  static final Duration QUIET_BEFORE_END = Duration.ofSeconds(4);

  /** A mass return ends at most this time after the election. */
  static final Duration MASS_RETURN_MAX = Duration.ofMinutes(2);

  private final Map<NodeId, Duration> deadlines = new HashMap<>();
  private Duration time = Duration.ZERO;
  private int mostSessions;
  private Duration lastReturn = Duration.ZERO;

  void expect(NodeId node, Duration within) {
    deadlines.put(node, time.plus(within));
  }

  void registered(NodeId node) {
    deadlines.remove(node);
  }

  boolean isEmpty() {
    return deadlines.isEmpty();
  }

  boolean has(NodeId node) {
    return deadlines.containsKey(node);
  }

  /** Gives every node at least {@code within} from now, as if the election had just ended. */
  void restart(Duration within) {
    deadlines.replaceAll((key, deadline) -> Collections.max(List.of(deadline.minus(time), within)));
    time = Duration.ZERO;
    mostSessions = 0;
  }

  /** Advances the time, and removes and returns the nodes whose deadline has passed. */
  List<NodeId> advance(Duration counted, int sessions) {
    time = time.plus(counted);
    if (sessions > mostSessions) {
      mostSessions = sessions;
      lastReturn = time;
    }
    if (deadlines.isEmpty() || isMassReturnUnderWay()) {
      return List.of();
    }
    List<NodeId> late =
        deadlines.entrySet().stream()
            .filter(node -> node.getValue().compareTo(time) < 0)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    late.forEach(deadlines::remove);
    return late;
  }

  boolean isMassReturnUnderWay() {
    return !deadlines.isEmpty()
        && hasRecentMassReturn()
        && time.minus(lastReturn).compareTo(QUIET_BEFORE_END) < 0;
  }

  /** Whether many nodes have registered since a recent election, even if none is still expected. */
  boolean hasRecentMassReturn() {
    return mostSessions >= MASS_RETURN_SESSIONS_MIN && time.compareTo(MASS_RETURN_MAX) < 0;
  }

  /** Returns the time that each node has left to register. */
  Map<NodeId, Duration> left() {
    Map<NodeId, Duration> left = new HashMap<>(deadlines);
    left.replaceAll((key, deadline) -> HeartbeatTimeoutChecker.less(deadline, time));
    return left;
  }
}
