package dev.swarm.worker.identity;

import java.time.Duration;

/** Sleeps between requests to a manager. An interface, so that tests can skip the delay. */
@FunctionalInterface
public interface Pause {
  void pause(Duration duration) throws InterruptedException;
}
