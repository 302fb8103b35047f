package dev.swarm.manager.ca;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.api.Clock;
import dev.swarm.manager.rpc.edge.Source;
import io.grpc.Status;
import java.time.Duration;

/**
 * Rate-limits wrong join tokens per source address. An address over the limit gets an error with a
 * retry time. A valid token is always accepted, because many machines may share an address. Tracks
 * a bounded number of addresses. Thread-safe.
 */
public final class TokenGuesses {
  static final int GUESSES_MAX = 10;
  static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int ADDRESSES_MAX = 10_000;

  private final Clock clock;
  private final Cache<String, Guesses> recent;

  /** The number of wrong tokens from one address since the start of its window. */
  private record Guesses(long firstNanos, int count) {}

  public TokenGuesses(Clock clock) {
    this.clock = clock;
    recent =
        Caffeine.newBuilder()
            .ticker(clock::nanoTime)
            .executor(Runnable::run)
            .expireAfterWrite(WINDOW)
            .maximumSize(ADDRESSES_MAX)
            .build();
  }

  /**
   * Counts a wrong join token from {@code address} and returns the gRPC error for it: invalid token
   * or, after 10 in a minute, too many attempts.
   */
  Status wrong(String address) {
    String source = Source.of(address);
    long now = clock.nanoTime();
    Guesses guesses =
        recent
            .asMap()
            .compute(
                source,
                (same, known) ->
                    known == null || now - known.firstNanos() >= WINDOW.toNanos()
                        ? new Guesses(now, 1)
                        : new Guesses(
                            known.firstNanos(), Math.min(known.count(), GUESSES_MAX) + 1));
    if (guesses.count() <= GUESSES_MAX) {
      return Status.INVALID_ARGUMENT.withDescription(
          "A valid join token is necessary to join this cluster");
    }
    long seconds = WINDOW.minusNanos(now - guesses.firstNanos()).plusMillis(999).toSeconds();
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "too many wrong join tokens came from "
            + source
            + ": try again in "
            + seconds
            + " s, with a token that \"swarm join-token\" prints on a manager");
  }
}
