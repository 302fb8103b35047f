package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessCleanupBackoffTest {
  private final ProcessCleanupBackoff processCleanupBackoff = new ProcessCleanupBackoff();

  @Test
  void cleanupIsNotRepeatedUnlessItFails() {
    assertTrue(processCleanupBackoff.begin(0));
    assertFalse(processCleanupBackoff.begin(Long.MAX_VALUE / 2));
  }

  /** The retry interval grows to at most 64 s. */
  @Test
  void failedCleanupIsRetriedForeverWithCappedBackoff() {
    long now = -5;
    long last = 0;
    assertTrue(processCleanupBackoff.begin(now));
    for (int round = 0; round < 100; round++) {
      assertEquals(round == 0, processCleanupBackoff.failed(now), "it is said once");
      long pause = 0;
      while (!processCleanupBackoff.begin(now + pause)) {
        pause += Duration.ofSeconds(1).toNanos();
      }
      assertTrue(pause > 0 && pause >= last, "round " + round);
      assertTrue(pause <= Duration.ofSeconds(64).toNanos(), "round " + round);
      last = pause;
      now += pause;
    }
  }
}
