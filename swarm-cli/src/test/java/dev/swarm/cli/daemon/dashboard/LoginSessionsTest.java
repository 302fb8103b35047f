package dev.swarm.cli.daemon.dashboard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoginSessionsTest {
  private final VirtualTime time = new VirtualTime();
  private final AtomicInteger number = new AtomicInteger();
  private final LoginSessions loginSessions =
      new LoginSessions(() -> "session" + number.incrementAndGet(), time);

  @Test
  void sessionExpiresOnlyAfterTheIdleTimeout() {
    String session = loginSessions.begin(Map.of());
    for (int i = 0; i < 3; i++) {
      time.pass(LoginSessions.IDLE_MAX.minus(Duration.ofMinutes(1)));
      assertTrue(loginSessions.use(session).isPresent());
    }
    time.pass(LoginSessions.IDLE_MAX.plus(Duration.ofMinutes(1)));
    assertFalse(loginSessions.use(session).isPresent());
  }

  @Test
  void leastRecentlyUsedSessionIsEvictedAtTheLimit() {
    String used = loginSessions.begin(Map.of());
    String unused = loginSessions.begin(Map.of());
    assertTrue(loginSessions.use(used).isPresent());
    for (int i = 0; i < LoginSessions.COUNT_MAX - 1; i++) {
      var _ = loginSessions.begin(Map.of());
    }
    assertTrue(loginSessions.use(used).isPresent());
    assertFalse(loginSessions.use(unused).isPresent());
  }
}
