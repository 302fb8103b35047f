package dev.swarm.cli.node.dashboard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoginSessionsTest {
  private final VirtualTime time = new VirtualTime();
  private final AtomicInteger number = new AtomicInteger();
  private final LoginSessions loginSessions =
      new LoginSessions(() -> "session" + number.incrementAndGet(), time);

  @Test
  void sessionExpiresOnlyAfterTheIdleTimeout() {
    String session = loginSessions.begin();
    for (int i = 0; i < 3; i++) {
      time.pass(LoginSessions.IDLE_MAX.minus(Duration.ofMinutes(1)));
      assertTrue(loginSessions.isOpen(session));
    }
    time.pass(LoginSessions.IDLE_MAX.plus(Duration.ofMinutes(1)));
    assertFalse(loginSessions.isOpen(session));
  }

  @Test
  void leastRecentlyUsedSessionIsEvictedAtTheLimit() {
    String used = loginSessions.begin();
    String unused = loginSessions.begin();
    assertTrue(loginSessions.isOpen(used));
    for (int i = 0; i < LoginSessions.COUNT_MAX - 1; i++) {
      var _ = loginSessions.begin();
    }
    assertTrue(loginSessions.isOpen(used));
    assertFalse(loginSessions.isOpen(unused));
  }
}
