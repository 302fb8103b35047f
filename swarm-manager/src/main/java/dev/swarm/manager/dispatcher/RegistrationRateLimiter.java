package dev.swarm.manager.dispatcher;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Limits how often each node may open a dispatcher session within a sliding 8 s window, so that one
 * node cannot delay the others.
 */
final class RegistrationRateLimiter {
  private static final int REGISTRATIONS_MAX = 3;

  /**
   * The higher limit for a node that has had a session. It registers for each new certificate, and
   * its requests that timed out can all arrive after an outage, and replace its new session.
   */
  private static final int CONTINUATIONS_MAX = 12;

  private static final Duration WINDOW = Duration.ofSeconds(8);

  private final Cache<NodeId, ArrayDeque<Long>> recent;

  RegistrationRateLimiter(Ticker ticker) {
    recent =
        Caffeine.newBuilder()
            .ticker(ticker)
            .executor(Runnable::run)
            .expireAfterAccess(WINDOW)
            .maximumSize(200_000)
            .build();
  }

  /**
   * Returns whether a registration is within the limit, and counts it if so.
   *
   * @param resumesSession whether the node names an earlier session
   */
  boolean permits(NodeId node, boolean resumesSession, long nowNanos) {
    ArrayDeque<Long> times = recent.get(node, id -> new ArrayDeque<>());
    while (!times.isEmpty() && nowNanos - times.peek() > WINDOW.toNanos()) {
      times.poll();
    }
    if (times.size() >= (resumesSession ? CONTINUATIONS_MAX : REGISTRATIONS_MAX)) {
      return false;
    }
    times.add(nowNanos);
    return true;
  }
}
