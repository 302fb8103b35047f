package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.report.health.HealthCheckResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the health check for metrics, one at a time, until the manager's event loop stops. The
 * cost does not depend on how often the result is read. Thread-safe.
 */
public final class HealthMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /** If checks fail or hang, no result is better than an old one that may say "healthy". */
  private static final Duration VALID_FOR = Duration.ofMinutes(1);

  private record Latest(HealthCheckResult result, long atNanos) {}

  private final Supplier<CompletionStage<HealthCheckResult>> checkup;
  private final EventLoop events;
  private final Clock clock;
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile Optional<Latest> last = Optional.empty();

  HealthMonitor(
      Supplier<CompletionStage<HealthCheckResult>> checkup, EventLoop events, Clock clock) {
    this.checkup = checkup;
    this.events = events;
    this.clock = clock;
  }

  /** Starts the checks, unless they run already. */
  public void start() {
    if (started.compareAndSet(false, true)) {
      events.execute(this::check);
    }
  }

  /** Starts the checks, and returns the latest result if it is recent. Never blocks. */
  public Optional<HealthCheckResult> latest() {
    start();
    return last.filter(latest -> clock.nanoTime() - latest.atNanos() < VALID_FOR.toNanos())
        .map(Latest::result);
  }

  private void check() {
    var _ = checkup.get().whenComplete(this::checked);
  }

  private void checked(@Nullable HealthCheckResult result, @Nullable Throwable failure) {
    if (result == null) {
      LOG.debug("the health check for the metrics failed", failure);
    } else {
      last = Optional.of(new Latest(result, clock.nanoTime()));
    }
    events.schedule(PAUSE, this::check);
  }
}
