package dev.swarm.manager.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.api.Clock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class EntryTimestampClockTest {
  private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");

  private final SettableClock clock = new SettableClock();
  private final EntryTimestampClock time = new EntryTimestampClock(clock);

  private static final class SettableClock implements Clock {
    private Instant now = NOON;
    private long nanos;

    @Override
    public Instant now() {
      return now;
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    void pass(Duration duration) {
      now = now.plus(duration);
      nanos += duration.toNanos();
    }
  }

  @Test
  void timestampEqualsSystemTimeWhenClockIsNotBehindTheLog() {
    assertEquals(NOON, time.now(NOON.minusSeconds(5)));
    clock.pass(Duration.ofSeconds(3));
    assertEquals(NOON.plusSeconds(3), time.now(NOON));
  }

  @Test
  void timeAdvancesAtHalfSpeedAfterTheClockIsSetBack() {
    assertEquals(NOON, time.now(NOON));
    clock.now = NOON.minusSeconds(60);
    assertEquals(NOON, time.now(NOON));
    clock.pass(Duration.ofSeconds(20));
    assertEquals(NOON.plusSeconds(10), time.now(NOON));
    clock.pass(Duration.ofSeconds(100));
    assertEquals(NOON.plusSeconds(60), time.now(NOON));
    clock.pass(Duration.ofSeconds(1));
    assertEquals(NOON.plusSeconds(61), time.now(NOON));
  }

  @Test
  void timeNeverPrecedesThePreviousLeadersTimestamp() {
    Instant ahead = NOON.plusSeconds(3600);
    assertEquals(ahead, time.now(ahead));
    clock.pass(Duration.ofSeconds(10));
    assertEquals(ahead.plusSeconds(5), time.now(ahead));
  }

  @Test
  void wrongTimeThatNoEntryRecordedIsForgotten() {
    clock.now = NOON.plus(Duration.ofDays(3650));
    var _ = time.now(NOON);
    clock.now = NOON;

    assertEquals(NOON, time.now(NOON));
  }
}
