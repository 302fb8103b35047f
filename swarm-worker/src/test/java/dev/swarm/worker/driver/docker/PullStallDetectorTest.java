package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PullStallDetectorTest {
  private static final long STALL = PullStallDetector.STALL_TIMEOUT.toNanos();
  private static final Optional<String> STALLED =
      Optional.of("the image download made no progress for 300 s");

  private final PullStallDetector progress = new PullStallDetector(0);

  private boolean report(String layer, String status, long bytes, long nanos) {
    ObjectNode message = EngineApi.JSON.createObjectNode().put("id", layer).put("status", status);
    message.putObject("progressDetail").put("current", bytes);
    return progress.record(message, nanos);
  }

  @Test
  void pullThatKeepsProgressingNeverTimesOut() {
    for (int step = 0; step < 100; step++) {
      long now = step * (STALL - 1);
      assertEquals(Optional.empty(), progress.stall(now, 0));
      assertTrue(report("a", "Downloading", step, now));
    }
  }

  @Test
  void pullThatRepeatsIdenticalProgressMessagesCountsAsStalled() {
    report("a", "Downloading", 5, 0);
    report("b", "Downloading", 7, 0);
    assertFalse(report("a", "Downloading", 5, STALL - 1));
    assertFalse(report("b", "Downloading", 7, STALL - 1));
    assertEquals(STALLED, progress.stall(STALL, STALL));
  }

  @Test
  void queuedLayerDoesNotTimeOutWhileAnotherPullProgresses() {
    report("a", "Waiting", 0, 0);
    assertEquals(Optional.empty(), progress.stall(3 * STALL, 3 * STALL - 1));
    assertEquals(STALLED, progress.stall(3 * STALL, 2 * STALL));
  }
}
