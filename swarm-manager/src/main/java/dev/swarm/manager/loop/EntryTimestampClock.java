package dev.swarm.manager.loop;

import dev.swarm.core.api.Clock;
import dev.swarm.core.store.codec.TimeRewind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Supplies Raft entry timestamps that follow the system clock but never precede the latest entry.
 * While the system clock is behind that entry, time advances at half speed. A timer, such as a
 * restart delay, therefore takes at most twice as long. A large error needs a {@link TimeRewind}.
 */
final class EntryTimestampClock {
  /** Lets time synchronization correct a clock that is behind after a boot. */
  private static final Duration REWIND_AFTER = Duration.ofMinutes(5);

  private static final Duration JUMP_MIN = Duration.ofSeconds(5);

  private final Clock clock;
  private volatile long appliedNanos;
  private Instant last = Instant.EPOCH;
  private long lastNanos;
  private OptionalLong farAheadSinceNanos = OptionalLong.empty();

  EntryTimestampClock(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
    appliedNanos = lastNanos;
  }

  /** Notes that an entry was applied. Thread-safe. */
  void applied() {
    appliedNanos = clock.nanoTime();
  }

  /**
   * Returns how much of the time since the latest entry this manager did not see pass, if that is
   * much.
   */
  Optional<Duration> jump(Instant newest, Instant now) {
    return Optional.of(
            Duration.between(newest, now)
                .minusNanos(clock.nanoTime() - appliedNanos)
                .truncatedTo(ChronoUnit.MILLIS))
        .filter(unseen -> unseen.compareTo(JUMP_MIN) > 0);
  }

  /** Returns the next Raft entry's timestamp, never before {@code newest}, the latest entry's. */
  Instant now(Instant newest) {
    long nanos = clock.nanoTime();
    Instant slow = later(newest, last.plusNanos((nanos - lastNanos) / 2));
    Instant wall = clock.now();
    if (TimeRewind.isFarAhead(newest, wall)) {
      farAheadSinceNanos = OptionalLong.of(farAheadSinceNanos.orElse(nanos));
    } else {
      farAheadSinceNanos = OptionalLong.empty();
      slow = TimeRewind.isFarAhead(slow, wall) ? newest : slow;
    }
    last = later(slow, wall);
    lastNanos = nanos;
    return last;
  }

  /** Returns the system time if the entries have long been far ahead of it, then waits again. */
  Optional<Instant> takeRewind() {
    if (lastNanos - farAheadSinceNanos.orElse(lastNanos) < REWIND_AFTER.toNanos()) {
      return Optional.empty();
    }
    farAheadSinceNanos = OptionalLong.empty();
    return Optional.of(clock.now().truncatedTo(ChronoUnit.MILLIS));
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
