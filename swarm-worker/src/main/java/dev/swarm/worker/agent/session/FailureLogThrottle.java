package dev.swarm.worker.agent.session;

import dev.swarm.core.base.io.Backoff;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Throttles the logging of consecutive failures. A new cause is logged immediately, and a repeated
 * cause with exponential backoff.
 */
final class FailureLogThrottle {
  private static final Backoff AGAIN = new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(16));
  private static final int CAUSES_MAX = 32;

  private record NextLogTime(long nextNanos, Duration pause) {}

  private final Map<String, NextLogTime> causes = new LinkedHashMap<>();
  private long failures;

  /**
   * Records a failure.
   *
   * @return the number of consecutive failures including this one, or empty if it must not be
   *     logged
   */
  OptionalLong count(String cause, long nowNanos) {
    failures++;
    NextLogTime nextLogTime = causes.get(cause);
    if (nextLogTime != null && nowNanos - nextLogTime.nextNanos < 0) {
      return OptionalLong.empty();
    }
    if (causes.size() >= CAUSES_MAX) {
      causes.clear();
    }
    Duration pause = nextLogTime == null ? AGAIN.first() : AGAIN.after(nextLogTime.pause);
    causes.put(cause, new NextLogTime(nowNanos + pause.toNanos(), pause));
    return OptionalLong.of(failures);
  }

  void reset() {
    causes.clear();
    failures = 0;
  }
}
