package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.GetContinuityResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Raises the fencing tokens after a cold start, in which all managers were stopped together.
 * Another swarm may have used the same database meanwhile.
 *
 * <p>A manager that starts asks the other voters whether they are part of a running swarm. If one
 * is, so is this manager from then on. If none is, the leader raises the tokens. An election, a
 * rolling restart or a regained quorum raises nothing, so it cannot make a stale swarm outbid the
 * live one.
 */
public final class ColdStartDetector implements CommitListener {
  private static final Backoff RETRY = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

  private final ReplicatedLog log;
  private final Requests requests;
  private final EventLoop events;
  private final Clock clock;
  private final String self;
  private final Function<Peer, CompletionStage<GetContinuityResponse>> ask;
  private final CompletableFuture<Void> running = new CompletableFuture<>();
  private volatile Leadership leadership = new Leadership("", 0, false);

  /** {@code ask} must complete or fail soon, because a new leader waits for it. */
  public ColdStartDetector(
      ReplicatedLog log,
      Requests requests,
      EventLoop events,
      Clock clock,
      String self,
      Function<Peer, CompletionStage<GetContinuityResponse>> ask) {
    this.log = log;
    this.requests = requests;
    this.events = events;
    this.clock = clock;
    this.self = self;
    this.ask = ask;
  }

  /** Completes once the tokens need no raise. A leader must not serve earlier. */
  public CompletionStage<Void> running() {
    return running.minimalCompletionStage();
  }

  /** Returns this manager's answer to another one. Thread-safe. */
  public GetContinuityResponse continuity() {
    return GetContinuityResponse.newBuilder()
        .setRunning(running.isDone())
        .setNowEpochMillis(clock.now().toEpochMilli())
        .build();
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {}

  @Override
  public void leadership(Leadership now) {
    if (now.self() && !FencingTokens.canRaise(requests.snapshot())) {
      running.complete(null);
    }
    if (!now.equals(leadership)) {
      leadership = now;
      events.execute(() -> check(now, RETRY.first()));
    }
  }

  /** A new leader does not wait for its last question as a follower, which may time out. */
  private void check(Leadership now, Duration pause) {
    if (running.isDone() || !now.equals(leadership) || now.leaderId().isEmpty()) {
      return;
    }
    List<CompletableFuture<Optional<GetContinuityResponse>>> answers =
        log.peers().stream()
            .filter(peer -> !peer.id().equals(self))
            .filter(peer -> now.self() || peer.id().equals(now.leaderId()))
            .map(this::answerOf)
            .toList();
    var _ =
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
            .thenCompose(all -> {
              if (running.isDone() || !now.self() || !now.equals(leadership)) {
                return CompletableFuture.completedFuture(null);
              }
              return raise(answers.stream().flatMap(answer -> answer.join().stream()));
            })
            .whenComplete((done, failure) -> checked(now, pause, failure));
  }

  private CompletableFuture<Optional<GetContinuityResponse>> answerOf(Peer peer) {
    return ask.apply(peer)
        .thenApply(answer -> {
          if (answer.getRunning()) {
            running.complete(null);
          }
          return Optional.of(answer);
        })
        .exceptionally(unreachable -> Optional.empty())
        .toCompletableFuture();
  }

  private CompletionStage<Void> raise(Stream<GetContinuityResponse> others) {
    List<Long> clocks =
        Stream.concat(Stream.of(continuity()), others)
            .map(GetContinuityResponse::getNowEpochMillis)
            .sorted()
            .toList();
    // The lower median, because tokens from a future date can never be lowered again.
    Instant now = Instant.ofEpochMilli(clocks.get((clocks.size() - 1) / 2));
    return requests
        .submit((draft, context) ->
            Verdict.accept(FencingTokens.raise(draft, context.index(), now), state -> state))
        .thenRun(() -> running.complete(null));
  }

  private void checked(Leadership now, Duration pause, @Nullable Throwable failure) {
    if (failure != null && !(failure.getCause() instanceof RejectedException)) {
      running.complete(null); // the control loop has logged its internal error, or has stopped
    }
    if (!running.isDone()) {
      events.schedule(pause, () -> check(now, RETRY.after(pause)));
    }
  }
}
