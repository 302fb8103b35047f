package dev.swarm.manager.raft;

import java.time.Duration;

/**
 * Decides when a follower asks for pre-votes. Followers take turns to avoid split votes.
 *
 * @param timeoutMin the minimum election timeout
 */
record ElectionSchedule(Duration timeoutMin) {
  static final Duration TURN = Duration.ofMillis(150);

  /** Margin added to the minimum election timeout, because peers reject earlier pre-votes. */
  private static final Duration BEYOND_TIMEOUT = Duration.ofMillis(100);

  private static final int ESTABLISHED_AFTER_TIMEOUTS = 5;

  /** A new leader gets more time, or machines that often pause would cause constant elections. */
  private static final int NEW_LEADER_EXTRA_PERCENT = 60;

  /** Returns the shortest time without contact after which any follower asks. */
  Duration leaderTimeout() {
    return timeoutMin.plus(BEYOND_TIMEOUT);
  }

  /**
   * Returns the time without contact after which one follower asks.
   *
   * @param followedFor how long the follower has known this leader
   * @param turn the follower's position, from 0
   * @param withdrawals how often its pre-vote has crossed another in this term
   */
  Duration dueAfter(Duration followedFor, int turn, int withdrawals) {
    // Back off, or pre-votes on a slow link could cross in every round.
    Duration spacing = TURN.plus(leaderTimeout().multipliedBy(withdrawals));
    Duration due = leaderTimeout().plus(spacing.multipliedBy(turn));
    boolean established =
        followedFor.compareTo(timeoutMin.multipliedBy(ESTABLISHED_AFTER_TIMEOUTS)) >= 0;
    return established
        ? due
        : due.plus(timeoutMin.multipliedBy(NEW_LEADER_EXTRA_PERCENT).dividedBy(100));
  }
}
