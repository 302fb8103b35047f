package dev.swarm.worker.identity;

import java.time.Duration;

/** A replaceable sleep between two requests to a manager. Production uses {@code Thread::sleep}. */
@FunctionalInterface
public interface Pause {
  void pause(Duration duration) throws InterruptedException;
}
