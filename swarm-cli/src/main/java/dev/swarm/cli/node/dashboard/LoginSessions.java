package dev.swarm.cli.node.dashboard;

import dev.swarm.core.port.Clock;
import dev.swarm.core.port.IdSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The dashboard's sign-in sessions, each identified by a random cookie value. They are kept in
 * memory, so a restart signs all users out. Thread-safe.
 */
final class LoginSessions {
  /** A session expires after this long without a request. */
  static final Duration IDLE_MAX = Duration.ofHours(12);

  static final int COUNT_MAX = 1000;

  private final IdSource ids;
  private final Clock clock;

  /** The time of each session's last use, least recently used first. */
  private final Map<String, Long> seenNanos =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
          return size() > COUNT_MAX;
        }
      };

  LoginSessions(IdSource ids, Clock clock) {
    this.ids = ids;
    this.clock = clock;
  }

  synchronized String begin() {
    String session = ids.next();
    seenNanos.put(session, clock.nanoTime());
    return session;
  }

  /** Returns whether the session is valid, and if so resets its idle timeout. */
  synchronized boolean isOpen(String session) {
    Long seen = seenNanos.get(session);
    if (seen == null) {
      return false;
    }
    if (clock.nanoTime() - seen > IDLE_MAX.toNanos()) {
      seenNanos.remove(session);
      return false;
    }
    seenNanos.put(session, clock.nanoTime());
    return true;
  }

  synchronized void end(String session) {
    seenNanos.remove(session);
  }
}
