package dev.swarm.worker.agent.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FailureLogThrottleTest {
  private final FailureLogThrottle failureLogThrottle = new FailureLogThrottle();
  private long nowNanos = -5; // the clock's origin is arbitrary

  @Test
  void dayOfRepeatedFailuresLogsFewerThan250Lines() {
    int lines = 0;
    for (int i = 0; i < 86_400; i++) {
      nowNanos += Duration.ofSeconds(1).toNanos();
      // Two managers fail alternately, with different messages.
      lines +=
          failureLogThrottle.count("m" + i % 2 + ": connection refused", nowNanos).isPresent()
              ? 1
              : 0;
    }
    assertTrue(lines > 50 && lines < 250, () -> "lines");
  }

  @Test
  void newCauseIsLoggedImmediatelyAndRepeatsAreThrottled() {
    assertEquals(OptionalLong.of(1), failureLogThrottle.count("refused", nowNanos));
    assertEquals(OptionalLong.empty(), failureLogThrottle.count("refused", nowNanos));
    assertEquals(OptionalLong.of(3), failureLogThrottle.count("no route", nowNanos));
    nowNanos += Duration.ofMinutes(1).toNanos();
    assertEquals(OptionalLong.of(4), failureLogThrottle.count("refused", nowNanos));
    nowNanos += Duration.ofMinutes(1).toNanos();
    assertEquals(
        OptionalLong.empty(), failureLogThrottle.count("refused", nowNanos), "less and less often");
    failureLogThrottle.reset();
    assertEquals(OptionalLong.of(1), failureLogThrottle.count("refused", nowNanos));
  }
}
