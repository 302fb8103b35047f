package dev.swarm.core.model.spec;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;

/**
 * Converts timestamps and durations between protobuf and {@code java.time}. Values read from
 * protobuf are clamped to its range, so that adding two of them cannot overflow.
 */
public final class Durations {
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

  /** The longest protobuf duration: ten thousand years. */
  private static final long SECONDS_MAX = 315_576_000_000L;

  private static final int NANOS_MAX = 999_999_999;

  private Durations() {}

  public static Duration toJava(com.google.protobuf.Duration wire) {
    long seconds = Math.clamp(wire.getSeconds(), -SECONDS_MAX, SECONDS_MAX);
    return Duration.ofSeconds(seconds, wire.getNanos());
  }

  public static com.google.protobuf.Duration toWire(Duration duration) {
    return com.google.protobuf.Duration.newBuilder()
        .setSeconds(duration.getSeconds())
        .setNanos(duration.getNano())
        .build();
  }

  public static Instant toJava(Timestamp wire) {
    long seconds = Math.clamp(wire.getSeconds(), FIRST.getEpochSecond(), LAST.getEpochSecond());
    return Instant.ofEpochSecond(seconds, Math.clamp(wire.getNanos(), 0, NANOS_MAX));
  }

  public static Timestamp toWire(Instant instant) {
    return Timestamp.newBuilder()
        .setSeconds(instant.getEpochSecond())
        .setNanos(instant.getNano())
        .build();
  }

  public static boolean isValid(Timestamp wire) {
    return wire.getSeconds() >= FIRST.getEpochSecond()
        && wire.getSeconds() <= LAST.getEpochSecond()
        && wire.getNanos() >= 0
        && wire.getNanos() <= NANOS_MAX;
  }

  /** Whether the duration is within protobuf's range and its fields agree in sign. */
  public static boolean isValid(com.google.protobuf.Duration wire) {
    long seconds = wire.getSeconds();
    int nanos = wire.getNanos();
    return Math.abs((double) seconds) <= SECONDS_MAX
        && Math.abs((long) nanos) <= NANOS_MAX
        && !(seconds > 0 && nanos < 0)
        && !(seconds < 0 && nanos > 0);
  }
}
