package dev.swarm.worker.agent.session;

import dev.swarm.core.model.spec.Defaults;
import java.time.Duration;

/** The timeouts and intervals of the agent's registration and heartbeats. */
final class SessionTimeouts {
  static final Duration FIRST_MESSAGE = Duration.ofSeconds(5);
  // After a lost session, the first manager tried may be the failed leader, and the new leader may
  // wait only about 5 s.
  static final Duration FIRST_MESSAGE_AMONG_OTHERS = Duration.ofMillis(2500);
  // An attempt that fails after this long counts as a timeout; other managers are then preferred.
  static final Duration UNRESPONSIVE_AFTER = Duration.ofMillis(1500);
  static final Duration AVOID_UNRESPONSIVE_FOR = Duration.ofSeconds(8);
  static final Duration DESCRIBE = Duration.ofSeconds(15);
  static final Duration DESCRIPTION_CHECK = Duration.ofSeconds(20);
  // A timer that fires this late indicates that this node was paused.
  static final Duration LATE = Duration.ofMillis(500);
  // In a small cluster, both the leader and its successor have marked the node Down by then.
  static final Duration SMALL_CLUSTER_HEARTBEAT_TIMEOUT = Duration.ofSeconds(3);
  static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(5);
  static final Duration HEARTBEAT_TIMEOUT_MAX = Duration.ofSeconds(15);
  // How long heartbeats may succeed only on new connections before the persistent one is dropped.
  static final Duration STANDING_UNRESPONSIVE_MAX = Duration.ofSeconds(10);
  static final Duration HEDGE = Duration.ofMillis(400);
  static final Duration HEDGE_OF_SLOW_MAX = Duration.ofSeconds(1);
  // A longer heartbeat period indicates a large cluster, where each node hedges only once.
  static final Duration FEW_NODES_PERIOD_MAX = Duration.ofSeconds(2);

  // A connection opened during a partition waits seconds to retransmit its SYN, so after a 2 s
  // partition only one opened near the end connects quickly.
  static final int HEDGES_MAX = 12;
  static final Duration HEDGE_AGAIN_MIN = Duration.ofMillis(200);
  static final Duration PERIOD_MIN = Duration.ofMillis(50);
  static final Duration PERIOD_MAX = Duration.ofMinutes(5);
  // How long a stopping daemon waits for the manager to acknowledge its shutdown notice.
  static final Duration SHUTDOWN_NOTICE_TIMEOUT = Duration.ofSeconds(2);
  // A session that lasted this long was stable, so its failure resets the backoff.
  static final Duration STABLE_SESSION = Duration.ofSeconds(8);

  private SessionTimeouts() {}

  /**
   * Returns the timeout for a heartbeat, including its retries. It grows with a long period,
   * because the leader then waits over two periods, and has so many nodes that it may answer
   * slowly.
   */
  static Duration heartbeatTimeout(Duration period) {
    if (period.compareTo(FEW_NODES_PERIOD_MAX) <= 0) {
      return SMALL_CLUSTER_HEARTBEAT_TIMEOUT;
    }
    return Duration.ofMillis(
        Math.clamp(
            period.toMillis() * 3 / 5,
            HEARTBEAT_TIMEOUT.toMillis(),
            HEARTBEAT_TIMEOUT_MAX.toMillis()));
  }

  /**
   * Returns the timeout for a manager's first message in a session.
   *
   * @param period the heartbeat period of the previous session, which indicates the cluster's size
   * @param amongOthers whether this is the first attempt after a lost session, and other managers
   *     are known
   */
  static Duration firstMessage(Duration period, boolean amongOthers) {
    Duration inLargeCluster = heartbeatTimeout(period);
    if (inLargeCluster.compareTo(FIRST_MESSAGE) > 0) {
      return inLargeCluster;
    }
    return amongOthers ? FIRST_MESSAGE_AMONG_OTHERS : FIRST_MESSAGE;
  }

  /**
   * How long a heartbeat may go unanswered before it is repeated on a new connection. Each repeat
   * costs a TLS handshake, so a manager that answers slowly is given twice its last round trip, up
   * to 1 s.
   */
  static Duration hedgeAfter(Duration period, Duration roundTrip) {
    long slow = Math.min(2 * roundTrip.toNanos(), HEDGE_OF_SLOW_MAX.toNanos());
    return Duration.ofNanos(Math.max(slow, hedgeAfter(period).toNanos()));
  }

  static Duration hedgeAfter(Duration period) {
    if (period.compareTo(FEW_NODES_PERIOD_MAX) > 0) {
      // A brief stall of the manager must not cause hundreds of TLS handshakes. This wait is at
      // least
      // 2.5 s, so a 2 s partition has ended by then.
      return Duration.ofMillis(heartbeatTimeout(period).toMillis() / 2);
    }
    Duration half = period.dividedBy(2);
    return half.compareTo(HEDGE) < 0 ? half : HEDGE;
  }

  /** The delay between retries of an unanswered heartbeat. */
  static Duration hedgeAgainAfter(Duration period, Duration roundTrip) {
    Duration first = hedgeAfter(period, roundTrip);
    return first.compareTo(HEDGE_AGAIN_MIN) < 0 ? HEDGE_AGAIN_MIN : first;
  }

  /** The maximum number of times to resend an unanswered heartbeat. */
  static int hedges(Duration period) {
    return period.compareTo(FEW_NODES_PERIOD_MAX) <= 0 ? HEDGES_MAX : 1;
  }

  /** Clamps the manager's heartbeat period, so that a bad value cannot cause a busy loop. */
  static Duration period(com.google.protobuf.Duration sent) {
    Duration period = Duration.ofSeconds(sent.getSeconds(), sent.getNanos());
    if (period.isZero() || period.isNegative()) {
      return Defaults.HEARTBEAT_PERIOD;
    }
    if (period.compareTo(PERIOD_MIN) < 0) {
      return PERIOD_MIN;
    }
    return period.compareTo(PERIOD_MAX) > 0 ? PERIOD_MAX : period;
  }
}
