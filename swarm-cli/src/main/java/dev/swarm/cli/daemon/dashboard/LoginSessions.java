package dev.swarm.cli.daemon.dashboard;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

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

  /** The sessions, least recently used first. */
  private final Map<String, Session> sessions =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Session> eldest) {
          return size() > COUNT_MAX;
        }
      };

  private record Session(Map<String, String> headers, long seenNanos) {}

  LoginSessions(IdSource ids, Clock clock) {
    this.ids = ids;
    this.clock = clock;
  }

  /** Starts a session whose API requests carry {@code headers}; none for an administrator. */
  String begin(Map<String, String> headers) {
    return begin("", headers);
  }

  /** Like {@link #begin(Map)}, for a session whose ID starts with {@code prefix}. */
  synchronized String begin(String prefix, Map<String, String> headers) {
    String session = prefix + ids.next();
    sessions.put(session, new Session(headers, clock.nanoTime()));
    return session;
  }

  /** Returns the headers of a valid session, and resets its idle timeout. */
  synchronized Optional<Map<String, String>> use(String session) {
    Session found = sessions.remove(session);
    if (found == null || clock.nanoTime() - found.seenNanos() > IDLE_MAX.toNanos()) {
      return Optional.empty();
    }
    sessions.put(session, new Session(found.headers(), clock.nanoTime()));
    return Optional.of(found.headers());
  }

  /** Returns whether the session was valid. */
  synchronized boolean end(String session) {
    return use(session).isPresent() && sessions.remove(session) != null;
  }
}
