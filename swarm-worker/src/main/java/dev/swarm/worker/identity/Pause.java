package dev.swarm.worker.identity;

import java.time.Duration;

/** Waits between two requests to a manager. Production code passes {@code Thread::sleep}. */
@FunctionalInterface
public interface Pause {
  void pause(Duration duration) throws InterruptedException;
}
