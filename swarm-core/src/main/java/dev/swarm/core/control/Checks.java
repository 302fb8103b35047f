package dev.swarm.core.control;

import com.google.protobuf.Duration;
import com.google.protobuf.MessageLite;
import dev.swarm.core.store.plan.Rejection;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Validates single values in API requests, such as numeric ranges, durations and sizes. Each check
 * returns a rejection, or empty if the value is valid.
 */
public final class Checks {
  public static final Optional<Rejection> OK = Optional.empty();

  /** The longest duration that a spec may set: ten years, which cannot overflow time arithmetic. */
  private static final long DURATION_SECONDS_MAX = 10L * 365 * 24 * 3600;

  private static final int NANOS_PER_SECOND = 1_000_000_000;

  private Checks() {}

  public static Optional<Rejection> refuseIf(boolean wrong, String message) {
    return wrong ? Optional.of(Refuse.invalid(message)) : OK;
  }

  /**
   * Calls {@code message} only if the check fails, because formatting costs more than most checks.
   */
  static Optional<Rejection> refuseIf(boolean wrong, Supplier<String> message) {
    return wrong ? refuseIf(true, message.get()) : OK;
  }

  public static <T> Optional<Rejection> each(
      Collection<? extends T> all, Function<? super T, Optional<Rejection>> check) {
    return all.stream().map(check).flatMap(Optional::stream).findFirst();
  }

  public static <K> Optional<Rejection> distinct(Collection<K> keys, Function<K, String> message) {
    Set<K> seen = new HashSet<>();
    return each(keys, key -> seen.add(key) ? OK : refuseIf(true, message.apply(key)));
  }

  public static Optional<Rejection> range(long value, long min, long max, String what) {
    return refuseIf(
        value < min || value > max,
        () ->
            "%s is %s: it must be from %d to %d"
                .formatted(what, value < 0 && min == 0 ? "out of range" : value, min, max));
  }

  /** Checks that a duration is non-negative, well formed and at most ten years. */
  public static Optional<Rejection> duration(Duration wire, String what) {
    if (wire.getSeconds() < 0 || wire.getNanos() < 0) {
      return refuseIf(true, what + " cannot be negative");
    }
    return refuseIf(
        wire.getSeconds() > DURATION_SECONDS_MAX || wire.getNanos() >= NANOS_PER_SECOND,
        what + " cannot be longer than ten years");
  }

  /** Checks that a duration is either zero, which selects the default, or at least {@code min}. */
  public static Optional<Rejection> durationAtLeast(
      Duration wire, java.time.Duration min, String minInWords, String what) {
    return duration(wire, what)
        .or(() -> {
          java.time.Duration length = dev.swarm.core.model.spec.Durations.toJava(wire);
          return refuseIf(
              !length.isZero() && length.compareTo(min) < 0,
              what + " must be at least " + minInWords);
        });
  }

  public static Optional<Rejection> size(MessageLite message, int bytesMax, String what) {
    int bytes = message.getSerializedSize();
    return refuseIf(
        bytes > bytesMax,
        () ->
            "the %s is too large: %d bytes, and the maximum is %d"
                .formatted(what, bytes, bytesMax));
  }
}
