package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Extends heartbeat timeouts while nodes or this manager are slow, so that live nodes are not
 * marked Down. Based on the local health multiplier of Lifeguard (Dadgar, Phillips and Currey,
 * 2018).
 *
 * <p>The manager and each node have a score that rises with delays or flapping and decays over
 * time. A node's timeout depends on the higher of its own score and the manager's: each point above
 * 1 adds 2.5 s ({@link #STEP}). Confined to the dispatcher's event loop.
 */
final class AdaptiveTimeouts {
  static final Duration STEP = Duration.ofMillis(2500);

  /** A heartbeat is late if it arrives this long after it was due. */
  static final Duration LATE_HEARTBEAT = Duration.ofMillis(700);

  /** A node has flapped if it registers within this time of being marked Down. */
  static final Duration FLAP_WINDOW = Duration.ofMinutes(1);

  static final Duration NODE_RECOVERY = Duration.ofSeconds(30);
  static final Duration MANAGER_RECOVERY = Duration.ofSeconds(10);

  /** Late heartbeats within this time of each other may have a common cause. */
  private static final Duration CORRELATION_WINDOW = Duration.ofSeconds(10);

  private static final int DELAY_SCORE_MAX = 4;
  private static final int FLAP_POINTS = 3;
  private static final int FLAP_SCORE_MAX = 7;

  private final Map<NodeId, Score> nodes = new HashMap<>();
  private final Map<NodeId, Duration> downAt = new HashMap<>();
  private final Map<NodeId, Duration> lateAt = new HashMap<>();
  private final Score manager = new Score(MANAGER_RECOVERY);
  private Duration now = Duration.ZERO;

  /**
   * A penalty score that lengthens heartbeat timeouts. It loses one point for each recovery
   * interval in which it is not raised.
   */
  private final class Score {
    private final Duration recovery;
    private int points;
    private Duration raisedAt = Duration.ZERO;

    private Score(Duration recovery) {
      this.recovery = recovery;
    }

    private int value() {
      return (int) Math.max(0, points - now.minus(raisedAt).toMillis() / recovery.toMillis());
    }

    private void raise(int by, int max) {
      int value = value();
      if (value <= max) {
        points = Math.min(max, value + by);
        raisedAt = now;
      }
    }

    private Duration extension() {
      return STEP.multipliedBy(Math.max(0, value() - 1));
    }
  }

  /**
   * Records one periodic heartbeat timeout check. If the check ran late, counts this manager as
   * overloaded, which can lengthen all nodes' timeouts.
   */
  void checked(PauseDetector.ElapsedTime elapsedTime) {
    now = now.plus(elapsedTime.counted());
    if (elapsedTime.delayed()) {
      manager.raise(1, DELAY_SCORE_MAX);
    }
    nodes.values().removeIf(score -> score.value() == 0);
    downAt.values().removeIf(at -> now.minus(at).compareTo(FLAP_WINDOW) > 0);
    lateAt.values().removeIf(at -> now.minus(at).compareTo(CORRELATION_WINDOW) > 0);
  }

  /**
   * Records a late heartbeat. If several nodes and over a third of all sessions are late, also
   * counts this manager as overloaded.
   */
  void late(NodeId node, int sessions) {
    scoreOf(node).raise(1, DELAY_SCORE_MAX);
    lateAt.put(node, now);
    if (lateAt.size() > 1 && lateAt.size() * 3 > sessions) {
      lateAt.clear();
      manager.raise(2, DELAY_SCORE_MAX);
    }
  }

  void down(NodeId node) {
    downAt.put(node, now);
  }

  /**
   * Records that a node registered. If it was marked Down within the last minute, lengthens its
   * heartbeat timeout and returns true.
   */
  boolean registered(NodeId node) {
    boolean flapped = downAt.remove(node) != null;
    if (flapped) {
      scoreOf(node).raise(FLAP_POINTS, FLAP_SCORE_MAX);
    }
    return flapped;
  }

  private Score scoreOf(NodeId node) {
    return nodes.computeIfAbsent(node, _ -> new Score(NODE_RECOVERY));
  }

  /** The time added to every timeout because this manager is overloaded. */
  Duration extension() {
    return manager.extension();
  }

  Duration extension(NodeId node) {
    Score own = nodes.get(node);
    return (own != null && own.value() > manager.value() ? own : manager).extension();
  }
}
