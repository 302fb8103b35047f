package dev.swarm.worker.agent.task;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.spec.OnDisconnect;
import java.time.Duration;
import java.time.Instant;

/**
 * Tracks how long this node has been out of contact with the managers. Confined to the event loop.
 */
final class ManagerContactTracker {
  /**
   * How long the node must be disconnected before it restarts tasks locally. Outlasts a leader
   * election.
   */
  static final Duration ALONE_AFTER = Duration.ofSeconds(10);

  /**
   * The disconnect time after which the managers may have replaced and deleted this node's tasks.
   */
  static final Duration AWAY_AFTER = Duration.ofMinutes(1);

  private final Clock clock;
  private boolean unresponsive = true;
  private long sinceNanos;

  /** Whether any heartbeat or registration has been acknowledged. */
  private boolean known;

  private long sentNanos;
  private Instant sentAt = Instant.EPOCH;

  ManagerContactTracker(Clock clock) {
    this.clock = clock;
    sinceNanos = clock.nanoTime();
  }

  void begin() {
    if (!unresponsive) {
      unresponsive = true;
      sinceNanos = clock.nanoTime();
    }
  }

  void end() {
    unresponsive = false;
    answered(clock.nanoTime(), clock.now()); // a registration proves contact, like a heartbeat
  }

  void answered(long nanos, Instant at) {
    known = true;
    sentNanos = nanos;
    sentAt = at;
  }

  /**
   * Returns whether the last acknowledged heartbeat was sent more than {@code limit} ago. Checks
   * both clocks, because the monotonic clock stops during suspend and the wall clock can be
   * changed. Before the first contact, the limit is {@link OnDisconnect#UNKNOWN_FOR} since the
   * start.
   */
  boolean isLongerThan(Duration limit) {
    if (!known) {
      return lasted().compareTo(OnDisconnect.UNKNOWN_FOR) > 0;
    }
    Duration byWallClock = Duration.between(sentAt, clock.now());
    return sinceLastContact().compareTo(limit) > 0 || byWallClock.compareTo(limit) > 0;
  }

  boolean hasHadContact() {
    return known;
  }

  /** Returns when the last acknowledged heartbeat was sent, by the monotonic clock. */
  long lastContactNanos() {
    return sentNanos;
  }

  Duration sinceLastContact() {
    return Duration.ofNanos(clock.nanoTime() - sentNanos);
  }

  boolean isUnresponsive() {
    return unresponsive;
  }

  /**
   * A node may restart tasks itself after 10 s without a manager. Returns the time left until then;
   * negative if past.
   */
  Duration untilLocalRestart() {
    return ALONE_AFTER.minus(lasted());
  }

  boolean isAway() {
    return unresponsive && lasted().compareTo(AWAY_AFTER) > 0;
  }

  private Duration lasted() {
    return Duration.ofNanos(clock.nanoTime() - sinceNanos);
  }
}
