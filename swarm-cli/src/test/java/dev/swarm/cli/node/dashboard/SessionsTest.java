package dev.swarm.cli.node.dashboard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private final VirtualTime time = new VirtualTime();
  private final AtomicInteger number = new AtomicInteger();
  private final Sessions sessions = new Sessions(() -> "session" + number.incrementAndGet(), time);

  @Test
  void sessionExpiresOnlyAfterTheIdleTimeout() {
    String session = sessions.begin();
    for (int i = 0; i < 3; i++) {
      time.pass(Sessions.IDLE_MAX.minus(Duration.ofMinutes(1)));
      assertTrue(sessions.isOpen(session));
    }
    time.pass(Sessions.IDLE_MAX.plus(Duration.ofMinutes(1)));
    assertFalse(sessions.isOpen(session));
  }

  @Test
  void leastRecentlyUsedSessionIsEvictedAtTheLimit() {
    String used = sessions.begin();
    String unused = sessions.begin();
    assertTrue(sessions.isOpen(used));
    for (int i = 0; i < Sessions.COUNT_MAX - 1; i++) {
      var _ = sessions.begin();
    }
    assertTrue(sessions.isOpen(used));
    assertFalse(sessions.isOpen(unused));
  }
}
