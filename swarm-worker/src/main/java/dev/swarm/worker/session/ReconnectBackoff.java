package dev.swarm.worker.session;

import dev.swarm.core.retry.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Computes the delay before the next registration: exponential backoff with full jitter. */
final class ReconnectBackoff {
  // Docker Engine agents back off up to 8 s; native agents reconnect sooner.
  static final Backoff BOUNDS = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  private Duration bound = BOUNDS.first();

  Duration next(RandomGenerator random) {
    Duration wait = Duration.ofNanos(random.nextLong(bound.toNanos()));
    bound = BOUNDS.after(bound);
    return wait;
  }

  void reset() {
    bound = BOUNDS.first();
  }
}
