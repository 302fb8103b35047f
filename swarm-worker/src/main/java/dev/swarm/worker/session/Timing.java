package dev.swarm.worker.session;

import dev.swarm.core.spec.Defaults;
import java.time.Duration;

/** The durations of the agent's side of a session. */
final class Timing {
  static final Duration FIRST_MESSAGE = Duration.ofSeconds(5);
  // Who has lost a session may meet the lost leader first, and the next one waits some 5 s in all.
  static final Duration FIRST_MESSAGE_AMONG_OTHERS = Duration.ofMillis(2500);
  // A try that failed after so long met silence, not a refusal; others are asked for a while.
  static final Duration SILENT_TRY = Duration.ofMillis(1500);
  static final Duration SILENT_AVOIDED = Duration.ofSeconds(8);
  static final Duration DESCRIBE = Duration.ofSeconds(15);
  static final Duration DESCRIPTION_CHECK = Duration.ofSeconds(20);
  // A timer that rings this much later than meant tells of a pause of this node's own.
  static final Duration LATE = Duration.ofMillis(500);
  // A manager of few nodes has given up by then whom it has not heard, and so has whoever leads
  // next.
  static final Duration BEAT_TIMEOUT_OF_FEW = Duration.ofSeconds(3);
  static final Duration BEAT_TIMEOUT = Duration.ofSeconds(5);
  // How long beats may pass on fresh connections only before the standing one counts as dead.
  static final Duration STANDING_SILENCE_MAX = Duration.ofSeconds(10);
  static final Duration HEDGE = Duration.ofMillis(400);
  static final Duration HEDGE_OF_SLOW_MAX = Duration.ofSeconds(1);
  // Where the manager beats slower than this there are many nodes, and each hedges only once.
  static final Duration FEW_NODES_PERIOD_MAX = Duration.ofSeconds(2);
  // A connection begun during a cut waits seconds for its own first segment to be sent again, so
  // after a cut of 2 s only one begun near its end is quick.
  static final int HEDGES_MAX = 12;
  static final Duration HEDGE_AGAIN_MIN = Duration.ofMillis(200);
  static final Duration PERIOD_MIN = Duration.ofMillis(50);
  static final Duration PERIOD_MAX = Duration.ofMinutes(5);
  // A program that was told to stop does not wait for long.
  static final Duration BREAK_HEARD = Duration.ofSeconds(2);
  // A session that lived this long was a good one: the next failure starts at the shortest
  // back-off.
  static final Duration PROVEN = Duration.ofSeconds(8);

  private Timing() {}

  /** How long a beat and all that repeat it may be without an answer. */
  static Duration beatTimeout(Duration period) {
    return period.compareTo(FEW_NODES_PERIOD_MAX) <= 0 ? BEAT_TIMEOUT_OF_FEW : BEAT_TIMEOUT;
  }

  /**
   * How long a heartbeat may go unanswered before it is repeated on a new connection. Each repeat
   * costs a TLS handshake, so a manager that answers slowly is given twice its last round trip.
   */
  static Duration hedgeAfter(Duration period, Duration roundTrip) {
    long slow = Math.min(2 * roundTrip.toNanos(), HEDGE_OF_SLOW_MAX.toNanos());
    return Duration.ofNanos(Math.max(slow, hedgeAfter(period).toNanos()));
  }

  static Duration hedgeAfter(Duration period) {
    Duration half = period.dividedBy(2);
    return half.compareTo(HEDGE) < 0 ? half : HEDGE;
  }

  /** How long after one hedge the next is sent. */
  static Duration hedgeAgainAfter(Duration period) {
    Duration first = hedgeAfter(period);
    return first.compareTo(HEDGE_AGAIN_MIN) < 0 ? HEDGE_AGAIN_MIN : first;
  }

  /** How many hedges one beat may cost. */
  static int hedges(Duration period) {
    return period.compareTo(FEW_NODES_PERIOD_MAX) <= 0 ? HEDGES_MAX : 1;
  }

  /** A period the manager sent, made safe: nothing or nonsense must not become a busy loop. */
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
