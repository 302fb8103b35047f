package dev.swarm.manager.dispatcher;

import java.time.Duration;

/**
 * The heartbeat period, and the timeouts after which native and Docker Engine nodes are marked
 * Down. The period grows with the cluster to cap the total heartbeat rate.
 *
 * <p>The timeouts are measured: a 2 s network partition delays a heartbeat by 2.3 s for a native
 * agent, which retries on a new connection, and by 3.4 s for Docker Engine, which waits on the old
 * one. Shorter partitions must not mark a node Down.
 *
 * @param period the period sent to agents
 */
record HeartbeatPlan(Duration period, Duration timeout, Duration dockerEngineTimeout) {
  /** The maximum heartbeat rate of all agents together. */
  static final int BEATS_A_SECOND_MAX = 400;

  private static final Duration PERIOD_MIN = Duration.ofMillis(300);
  private static final Duration PARTITION_DELAY = Duration.ofMillis(2300);
  private static final Duration PARTITION_DELAY_DOCKER_ENGINE = Duration.ofMillis(3400);
  private static final Duration SLACK = Duration.ofMillis(100);

  /** The timeout multiplier for a Docker Engine node whose host still answers probes. */
  static final int REACHABLE_HOST_FACTOR = 2;

  /**
   * How long a new leader waits for agents to register. An agent may notice that the former leader
   * is gone only at its next heartbeat, so a long period is added.
   */
  Duration registerWithin() {
    Duration reconnect = HeartbeatTimeouts.REGISTER_WITHIN.plus(ifLong(period));
    return timeout.compareTo(reconnect) > 0 ? timeout : reconnect;
  }

  private static Duration ifLong(Duration period) {
    return period.compareTo(Duration.ofSeconds(1)) > 0 ? period : Duration.ZERO;
  }

  /**
   * @param override the period the operator asked for, or zero
   */
  static HeartbeatPlan of(int nodes, Duration override) {
    Duration byBudget = Duration.ofMillis(Math.ceilDiv(1000L * nodes, BEATS_A_SECOND_MAX));
    Duration period =
        !override.isZero() ? override : byBudget.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : byBudget;
    // Tolerate one lost heartbeat of a long period. For short periods the partition margin covers
    // it.
    Duration lostBeat = ifLong(period);
    return new HeartbeatPlan(
        period,
        period.plus(lostBeat).plus(PARTITION_DELAY).plus(SLACK),
        period.plus(lostBeat).plus(PARTITION_DELAY_DOCKER_ENGINE).plus(SLACK.multipliedBy(4)));
  }
}
