package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import java.time.Duration;

/**
 * A serial executor that runs tasks in submission order, so that state confined to it needs no
 * lock. It is a thread in production and a priority queue in simulations.
 */
@PublicApi
public interface EventLoop {
  /** Runs {@code task} soon. May be called from any thread. */
  void execute(Runnable task);

  /** Runs {@code task} once after {@code delay}; a delay of zero or less means soon. */
  Cancellable schedule(Duration delay, Runnable task);

  /**
   * Like {@link #schedule}, for a periodic check whose next run makes up for missed ones. A test
   * clock may postpone it to skip idle time.
   */
  @PublicApi.Excluded
  default Cancellable schedulePoll(Duration delay, Runnable check) {
    return schedule(delay, check);
  }
}
