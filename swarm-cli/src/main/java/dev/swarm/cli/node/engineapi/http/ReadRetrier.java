package dev.swarm.cli.node.engineapi.http;

import dev.swarm.manager.members.LeaderGate;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Response;

/**
 * Repeats a GET request if this manager loses the leader before the response begins. Other requests
 * are not repeated, because the leader may have applied them.
 */
final class ReadRetrier {
  /** Enough for a follower to notice a failed leader; {@link LeaderGate} then holds calls. */
  private static final int ATTEMPTS_MAX = 30;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private ReadRetrier() {}

  static void run(Route route, ApiExchange exchange, Response response) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        route.action().run(exchange);
        return;
      } catch (StatusRuntimeException e) {
        if (!LeaderGate.isLeaderLost(e.getStatus())
            || !HttpMethod.GET.is(exchange.request().getMethod())
            || response.isCommitted()
            || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for a leader");
      }
    }
  }
}
