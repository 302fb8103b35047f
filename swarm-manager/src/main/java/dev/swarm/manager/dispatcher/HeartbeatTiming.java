package dev.swarm.manager.dispatcher;

import java.time.Duration;

/**
 * The agents' heartbeat period, and the timeouts after which a node is marked Down. The period
 * grows with the cluster to cap the total heartbeat rate.
 *
 * <p>The timeouts tolerate a 2 s network partition. Its measured heartbeat delay is 2.3 s for the
 * Swarm daemon, which reconnects, and 3.4 s for Docker Engine, which does not.
 */
record HeartbeatTiming(Duration period, Duration timeout, Duration dockerEngineTimeout) {
  /** The maximum heartbeat rate of all agents together. */
  static final int BEATS_A_SECOND_MAX = 400;

  private static final Duration PERIOD_MIN = Duration.ofMillis(300);
  private static final Duration PARTITION_DELAY = Duration.ofMillis(2300);
  private static final Duration PARTITION_DELAY_DOCKER_ENGINE = Duration.ofMillis(3400);
  private static final Duration SLACK = Duration.ofMillis(100);

  /** The timeout multiplier for a Docker Engine node whose host still answers probes. */
  static final int REACHABLE_HOST_FACTOR = 2;

  /**
   * Returns how long a new leader waits for agents to register. Includes the heartbeat period if
   * over 1 s, as an agent may notice the leader change only at its next heartbeat.
   */
  Duration registerWithin() {
    Duration reconnect = HeartbeatTimeoutChecker.REGISTER_WITHIN.plus(ifLong(period));
    return timeout.compareTo(reconnect) > 0 ? timeout : reconnect;
  }

  private static Duration ifLong(Duration period) {
    return period.compareTo(Duration.ofSeconds(1)) > 0 ? period : Duration.ZERO;
  }

  /** Computes the timing for a cluster size. A nonzero {@code override} sets the period. */
  static HeartbeatTiming of(int nodes, Duration override) {
    Duration byBudget = Duration.ofMillis(Math.ceilDiv(1000L * nodes, BEATS_A_SECOND_MAX));
    Duration period =
        !override.isZero() ? override : byBudget.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : byBudget;
    // Tolerate one lost heartbeat of a long period. For short periods the partition margin covers
    // it.
    Duration lostBeat = ifLong(period);
    return new HeartbeatTiming(
        period,
        period.plus(lostBeat).plus(PARTITION_DELAY).plus(SLACK),
        period.plus(lostBeat).plus(PARTITION_DELAY_DOCKER_ENGINE).plus(SLACK.multipliedBy(4)));
  }
}
