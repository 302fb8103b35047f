package dev.swarm.manager.ca;

import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A fake {@link Requests} that evaluates and commits each request synchronously on the caller's
 * thread.
 */
final class SynchronousRequests implements Requests {
  private Snapshot snapshot = Snapshot.EMPTY;

  Instant now;

  /** Changes to commit just before the next request, to simulate a concurrent write. */
  List<Change> meanwhile = List.of();

  SynchronousRequests(Instant now) {
    this.now = now;
  }

  @Override
  public Snapshot snapshot() {
    return snapshot;
  }

  @Override
  public <R> CompletionStage<R> submit(Decision<R> decision) {
    commit(meanwhile);
    meanwhile = List.of();
    Decision.Context context = new Decision.Context(now, snapshot.index() + 1, () -> "unused");
    return switch (decision.decide(snapshot, context)) {
      case Verdict.Rejected<R> rejected ->
          CompletableFuture.failedStage(new Rejection.RejectedException(rejected.rejection()));
      case Verdict.Accepted<R> accepted -> {
        commit(accepted.changes());
        yield CompletableFuture.completedStage(accepted.reply().apply(snapshot));
      }
    };
  }

  void commit(List<Change> changes) {
    snapshot = snapshot.apply(snapshot.index() + 1, now, changes).snapshot();
  }
}
