package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the deadlines for nodes to register with a newly elected leader, normally 12 s after the
 * election. If the previous leader reported how long ago a node sent its last heartbeat, that node
 * has less time: the remainder of its heartbeat timeout, plus 2 s to reconnect. Both deadlines are
 * postponed while many nodes are still registering (a mass return).
 */
final class PendingRegistrations {
  /** A node that runs the Swarm daemon finds a new leader within this time. */
  static final Duration RECONNECT_WITHIN = Duration.ofSeconds(2);

  /** Older reports of the previous leader are ignored: agents may have backed off since. */
  static final Duration REPORT_MAX_AGE = Duration.ofSeconds(8);

  /** With fewer sessions, the returning nodes cannot overload the leader. */
  static final int MASS_RETURN_SESSIONS_MIN = 50;

  /**
   * After a mass return, the registration period ends only when the number of sessions has not
   * grown for this long.
   */
  static final Duration QUIET_BEFORE_END = Duration.ofSeconds(4);

  /** A mass return postpones deadlines until at most this time after the election. */
  static final Duration MASS_RETURN_MAX = Duration.ofMinutes(2);

  private final Map<NodeId, Duration> heartbeatAges = new HashMap<>();
  private Map<NodeId, Duration> leaderReport = Map.of();
  private long leaderReportNanos;
  private Duration time = Duration.ZERO;
  private boolean over = true;
  private int mostSessions;
  private Duration lastReturn = Duration.ZERO;

  /**
   * Stores each node's heartbeat age, as the leader reported it, for use if this manager is
   * elected. The ages do not grow without a leader, as no manager receives heartbeats then.
   */
  void storeLeaderReport(Map<NodeId, Duration> silences, long nowNanos) {
    leaderReport = silences;
    leaderReportNanos = nowNanos;
  }

  /**
   * Starts the period in which nodes must register with this newly elected leader, using the
   * previous leader's heartbeat report if it is recent.
   */
  void begin(long nowNanos) {
    Duration age = Duration.ofNanos(nowNanos - leaderReportNanos);
    restart();
    heartbeatAges.putAll(age.compareTo(REPORT_MAX_AGE) > 0 ? Map.of() : leaderReport);
    leaderReport = Map.of();
  }

  /** Resets every node's deadline to register with this leader, such as after a process pause. */
  void restart() {
    heartbeatAges.clear();
    time = Duration.ZERO;
    over = false;
    mostSessions = 0;
  }

  boolean isOver() {
    return over;
  }

  void advance(Duration counted) {
    time = time.plus(counted);
  }

  /**
   * Cancels the heartbeat timeout carried over from the previous leader for a node that has now
   * registered.
   */
  void registered(NodeId node) {
    heartbeatAges.remove(node);
  }

  /**
   * Records the peak number of open sessions and when it was reached, so that repeated
   * registrations do not count.
   */
  void countSessions(int sessions) {
    if (sessions > mostSessions) {
      mostSessions = sessions;
      lastReturn = time;
    }
  }

  /**
   * Whether many nodes have reconnected to this new leader, the last one less than {@code within}
   * ago. The leader may then be overloaded, so the other nodes get more time to register.
   */
  boolean isMassReturnUnderWay(Duration within) {
    return !over
        && mostSessions >= MASS_RETURN_SESSIONS_MIN
        && time.minus(lastReturn).compareTo(within) < 0
        && time.compareTo(MASS_RETURN_MAX) < 0;
  }

  /**
   * Removes and returns the unregistered nodes whose heartbeat timeout has expired. Returns none
   * during a mass return.
   */
  List<NodeId> takeTimedOut(Duration timeout) {
    if (over || isMassReturnUnderWay(RECONNECT_WITHIN)) {
      return List.of();
    }
    Duration before = timeout.plus(RECONNECT_WITHIN).minus(time);
    List<NodeId> silent =
        heartbeatAges.entrySet().stream()
            .filter(node -> node.getValue().compareTo(before) > 0)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    silent.forEach(heartbeatAges::remove);
    return silent;
  }

  /**
   * Ends the period in which nodes must register with this new leader, if {@code registerWithin}
   * has passed and no mass return is under way. Returns true only for the call that ends it.
   */
  boolean ends(Duration registerWithin) {
    if (over || time.compareTo(registerWithin) <= 0 || isMassReturnUnderWay(QUIET_BEFORE_END)) {
      return false;
    }
    over = true;
    heartbeatAges.clear();
    return true;
  }

  /** Returns the time left for {@code node} to register. */
  Duration left(NodeId node, Duration timeout, Duration registerWithin) {
    Duration before = heartbeatAges.get(node);
    return HeartbeatTimeoutChecker.less(
        before == null ? registerWithin : timeout.plus(RECONNECT_WITHIN).minus(before), time);
  }

  /**
   * Returns each unregistered node's time since its last heartbeat, if known, minus {@code
   * extension}, the extra time allowed for registering.
   */
  Map<NodeId, Duration> silences(Duration extension) {
    Map<NodeId, Duration> silences = new HashMap<>(heartbeatAges);
    silences.replaceAll(
        (node, before) -> HeartbeatTimeoutChecker.less(before.plus(time), extension));
    return silences;
  }
}
