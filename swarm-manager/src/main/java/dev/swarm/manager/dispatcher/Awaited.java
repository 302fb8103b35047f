package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Nodes that have not registered yet with a manager that has just begun to lead. All of them have
 * {@link Liveness#REGISTER_WITHIN}. Our agents come back sooner, so where the leader before has
 * told how long it had not heard one, that silence goes on from there.
 */
final class Awaited {
  /** Our agents find whoever leads within this time. */
  static final Duration RETURN_WITHIN = Duration.ofSeconds(2);

  /** What was said longer ago counts no more: without a leader, agents may be anywhere by now. */
  static final Duration SAID_WITHIN = Duration.ofSeconds(8);

  private final Map<NodeId, Duration> told = new HashMap<>();
  private Map<NodeId, Duration> said = Map.of();
  private long saidNanos;
  private Duration time = Duration.ZERO;
  private boolean over = true;

  /**
   * Another manager leads, and says how long it has not heard our agents. Time in which nobody led
   * is not counted, as nobody could hear them.
   */
  void leaderSaid(Map<NodeId, Duration> silences, long nowNanos) {
    said = silences;
    saidNanos = nowNanos;
  }

  /** This manager begins to lead. */
  void begin(long nowNanos) {
    Duration age = Duration.ofNanos(nowNanos - saidNanos);
    beginAnew();
    told.putAll(age.compareTo(SAID_WITHIN) > 0 ? Map.of() : said);
    said = Map.of();
  }

  /** All have the whole time: nobody was to come until now, or what came may have left again. */
  void beginAnew() {
    told.clear();
    time = Duration.ZERO;
    over = false;
  }

  boolean isOver() {
    return over;
  }

  void pass(Duration counted) {
    time = time.plus(counted);
  }

  /** A node is about to register. */
  void comes(NodeId node) {
    told.remove(node);
  }

  /** Those of our agents that are silent for too long by now; each is named once. */
  List<NodeId> silent(Duration timeout) {
    if (over) {
      return List.of();
    }
    Duration before = timeout.plus(RETURN_WITHIN).minus(time);
    List<NodeId> silent =
        told.entrySet().stream()
            .filter(node -> node.getValue().compareTo(before) > 0)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    silent.forEach(told::remove);
    return silent;
  }

  /** Whether the time to register is up for everybody; said once. */
  boolean ends(Duration registerWithin) {
    if (over || time.compareTo(registerWithin) <= 0) {
      return false;
    }
    over = true;
    told.clear();
    return true;
  }

  /** The time left for {@code node} to register; see {@link #silent} and {@link #ends}. */
  Duration left(NodeId node, Duration timeout, Duration registerWithin) {
    Duration before = told.get(node);
    return Liveness.less(
        before == null ? registerWithin : timeout.plus(RETURN_WITHIN).minus(before), time);
  }

  /** How long the awaited agents have been unresponsive, not counting {@code extension}. */
  Map<NodeId, Duration> silences(Duration extension) {
    Map<NodeId, Duration> silences = new HashMap<>(told);
    silences.replaceAll((node, before) -> Liveness.less(before.plus(time), extension));
    return silences;
  }
}
