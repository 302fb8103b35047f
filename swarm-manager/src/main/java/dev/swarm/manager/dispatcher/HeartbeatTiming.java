package dev.swarm.manager.dispatcher;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The agents' heartbeat period, and the timeouts after which a node is marked Down. The period
 * grows with the cluster to cap the total heartbeat rate.
 *
 * <p>The timeouts tolerate a 2 s network partition. In measurements, such a partition delays a
 * heartbeat by 2.3 s for {@code swarm daemon}, which opens a new connection, and by 3.4 s for
 * Docker Engine, which waits on the stalled connection.
 */
record HeartbeatTiming(Duration period, Duration timeout, Duration dockerEngineTimeout) {
  /** The maximum heartbeat rate of all agents together, unless a configured period overrides it. */
  static final int HEARTBEATS_PER_SECOND_MAX = 400;

  private static final Duration PERIOD_MIN = Duration.ofMillis(300);
  private static final Duration PARTITION_DELAY = Duration.ofMillis(2300);
  private static final Duration PARTITION_DELAY_DOCKER_ENGINE = Duration.ofMillis(3400);

  /** With this margin and one check interval, a small cluster detects a failure within 3 s. */
  private static final Duration SLACK = Duration.ofMillis(200);

  private static final Duration SLACK_DOCKER_ENGINE = Duration.ofMillis(400);

  /** The minimum time between two groups of heartbeats; see {@link #alignedPeriod}. */
  static final Duration TICK_MIN = Duration.ofMillis(100);

  /** Larger groups cost less CPU time per heartbeat, but occupy the event loops for longer. */
  static final Duration TICK_MAX = Duration.ofMillis(500);

  /** Between those limits, a period has this many groups. */
  private static final int GROUPS = 5;

  /**
   * A heartbeat that arrives up to this fraction of a tick early belongs to that tick. The agent
   * then waits up to 60 ms longer than one period, which must not exceed {@link #SLACK}.
   */
  private static final int EARLY_ARRIVAL_DIVISOR = 10;

  /** With a period up to this value, {@code swarm daemon} uses a small cluster's short timeouts. */
  static final Duration SMALL_CLUSTER_PERIOD_MAX = Duration.ofSeconds(2);

  /**
   * Longer periods are not aligned, because {@code swarm daemon} clamps the period to this value.
   */
  private static final Duration ALIGNED_PERIOD_MAX = Duration.ofMinutes(5);

  /**
   * Returns how long a new leader waits for agents to register. Includes the heartbeat period if
   * over 1 s, as an agent may notice the leader change only at its next heartbeat.
   */
  Duration registerWithin() {
    Duration reconnect = HeartbeatTimeoutChecker.REGISTER_WITHIN.plus(ifLong(period));
    return timeout.compareTo(reconnect) > 0 ? timeout : reconnect;
  }

  /** Returns the period in nanoseconds, saturated at {@link Long#MAX_VALUE}. */
  long periodNanos() {
    return TimeUnit.NANOSECONDS.convert(period);
  }

  /**
   * Returns the wait until an agent's next heartbeat: about one period, adjusted so that agents
   * send at the same instants. Handling heartbeats in groups costs much less CPU time than waking
   * up for each one. An agent that is already aligned stays aligned.
   */
  Duration alignedPeriod(long nowNanos) {
    if (period.compareTo(PERIOD_MIN) < 0 || period.compareTo(ALIGNED_PERIOD_MAX) > 0) {
      return period;
    }
    long nanos = period.toNanos();
    long tick =
        nanos / (nanos / Math.clamp(nanos / GROUPS, TICK_MIN.toNanos(), TICK_MAX.toNanos()));
    long early = tick / EARLY_ARRIVAL_DIVISOR;
    long sinceTick = Math.floorMod(nowNanos + early, tick) - early;
    Duration aligned = period.minusNanos(sinceTick);
    if (period.compareTo(SMALL_CLUSTER_PERIOD_MAX) > 0
        && aligned.compareTo(SMALL_CLUSTER_PERIOD_MAX) <= 0) {
      // The agent reaches its group over several heartbeats.
      return SMALL_CLUSTER_PERIOD_MAX.plusMillis(1);
    }
    return aligned;
  }

  private static Duration ifLong(Duration period) {
    return period.compareTo(Duration.ofSeconds(1)) > 0 ? period : Duration.ZERO;
  }

  /**
   * Computes the heartbeat period and timeouts for a cluster of {@code nodes} nodes. A nonzero
   * {@code override} sets the period.
   */
  static HeartbeatTiming of(int nodes, Duration override) {
    Duration byBudget = Duration.ofMillis(Math.ceilDiv(1000L * nodes, HEARTBEATS_PER_SECOND_MAX));
    Duration period =
        !override.isZero() ? override : byBudget.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : byBudget;
    // Tolerate one lost heartbeat of a long period. For short periods the partition margin covers
    // it.
    Duration lostHeartbeat = ifLong(period);
    return new HeartbeatTiming(
        period,
        period.plus(lostHeartbeat).plus(PARTITION_DELAY).plus(SLACK),
        period.plus(lostHeartbeat).plus(PARTITION_DELAY_DOCKER_ENGINE).plus(SLACK_DOCKER_ENGINE));
  }
}
