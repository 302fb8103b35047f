package dev.swarm.manager;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.control.LeaderToken;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.plan.Requests;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms this manager's leadership with a quorum, and keeps one fencing token until the Raft term
 * ends or the swarm raises its tokens.
 */
final class LeadershipConfirmer {
  /** Callers share a round for this long, which is far less than an election timeout. */
  private static final Duration SHARED_FOR = Duration.ofMillis(50);

  /** An older answer proves nothing, because the process may have been paused since. */
  private static final Duration VALID_FOR = Duration.ofSeconds(1);

  private record Round(
      Leadership leadership,
      long tokenOffset,
      long startNanos,
      CompletableFuture<Long> token,
      CompletableFuture<?> confirmed) {}

  private final Supplier<Leadership> leadership;
  private final Requests requests;
  private final Clock clock;
  private @Nullable Round last; // guarded by this

  LeadershipConfirmer(Supplier<Leadership> leadership, Requests requests, Clock clock) {
    this.leadership = leadership;
    this.requests = requests;
    this.clock = clock;
  }

  /** Returns the term's token, or empty if the leadership is not confirmed. Thread-safe. */
  OptionalLong confirm() throws InterruptedException {
    Round round = round();
    try {
      long token = round.token.get();
      round.confirmed.get();
      return isYounger(round, VALID_FOR) && round.leadership.equals(leadership.get())
          ? OptionalLong.of(token)
          : OptionalLong.empty();
    } catch (ExecutionException unconfirmed) {
      return OptionalLong.empty();
    }
  }

  private synchronized Round round() {
    Leadership now = leadership.get();
    long offset = FencingTokens.offset(requests.snapshot());
    Round previous =
        last != null && last.leadership.equals(now) && last.tokenOffset == offset ? last : null;
    if (previous != null && isYounger(previous, SHARED_FOR)) {
      return previous;
    }
    CompletableFuture<Long> token =
        previous == null || previous.token.isCompletedExceptionally()
            ? requests.submit(LeaderToken.issue()).toCompletableFuture()
            : previous.token;
    last = new Round(now, offset, clock.nanoTime(), token, requests.read().toCompletableFuture());
    return last;
  }

  private boolean isYounger(Round round, Duration age) {
    return clock.nanoTime() - round.startNanos < age.toNanos();
  }
}
