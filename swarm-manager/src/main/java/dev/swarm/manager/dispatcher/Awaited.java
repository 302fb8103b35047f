package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the deadlines of nodes that have not yet registered with a newly elected leader. Nodes
 * have {@link Liveness#REGISTER_WITHIN} by default. Native agents reconnect faster, so if the
 * previous leader reported an agent's heartbeat age (time since its last heartbeat), the count
 * continues from that value.
 */
final class Awaited {
  /** Native agents find the new leader within this time. */
  static final Duration RETURN_WITHIN = Duration.ofSeconds(2);

  /** Older reports of the previous leader are ignored: agents may have backed off since. */
  static final Duration SAID_WITHIN = Duration.ofSeconds(8);

  private final Map<NodeId, Duration> told = new HashMap<>();
  private Map<NodeId, Duration> said = Map.of();
  private long saidNanos;
  private Duration time = Duration.ZERO;
  private boolean over = true;

  /**
   * Stores the heartbeat ages of native agents that the current leader reported. Time without a
   * leader is not added, as no manager could receive heartbeats.
   */
  void leaderSaid(Map<NodeId, Duration> silences, long nowNanos) {
    said = silences;
    saidNanos = nowNanos;
  }

  /** Starts waiting when this manager becomes the leader. */
  void begin(long nowNanos) {
    Duration age = Duration.ofNanos(nowNanos - saidNanos);
    beginAnew();
    told.putAll(age.compareTo(SAID_WITHIN) > 0 ? Map.of() : said);
    said = Map.of();
  }

  /**
   * Restarts the full registration time for all nodes, such as after a pause or during a restore.
   */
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

  /** Stops tracking the heartbeat age of a node that has registered. */
  void comes(NodeId node) {
    told.remove(node);
  }

  /** Returns the native agents that have timed out. Each is returned only once. */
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

  /** Returns true, once, when the registration time has expired for all nodes. */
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
