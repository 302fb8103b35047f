package dev.swarm.worker.agent.session;

import dev.swarm.core.base.io.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Computes the delay before the next registration: exponential backoff with full jitter. */
final class ReconnectBackoff {
  // Docker Engine agents back off up to 8 s; native agents reconnect sooner.
  static final Backoff LIMITS = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  private static final Duration ENGINE_POLL = Duration.ofMillis(250);
  private static final int ENGINE_POLLS_MAX = 40;

  private Duration bound = LIMITS.first();
  private int enginePolls;

  Duration next(RandomGenerator random) {
    Duration wait = Duration.ofNanos(random.nextLong(bound.toNanos()));
    bound = LIMITS.after(bound);
    return wait;
  }

  /**
   * The delay after the local engine gave no description. That puts no load on a manager, and the
   * heartbeat timeout is running, so the first 10 s have no backoff.
   */
  Duration nextEnginePoll(RandomGenerator random) {
    if (enginePolls == ENGINE_POLLS_MAX) {
      return next(random);
    }
    enginePolls++;
    return ENGINE_POLL;
  }

  void reset() {
    enginePolls = 0;
    bound = LIMITS.first();
  }
}
