package dev.swarm.manager.rpc.api;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves linearizable reads, so that a deposed leader never returns stale state.
 *
 * @param answers builds the responses of reads that had to wait
 */
record LinearizableReader(Requests requests, Executor answers) {
  <R> void query(Function<Snapshot, Verdict<R>> query, StreamObserver<R> observer) {
    Replies.answer(read().thenCompose(now -> toStage(now, query.apply(now))), observer);
  }

  private static <R> CompletionStage<R> toStage(Snapshot now, Verdict<R> verdict) {
    return switch (verdict) {
      case Verdict.Rejected<R> rejected ->
          CompletableFuture.failedStage(new Rejection.RejectedException(rejected.rejection()));
      case Verdict.Accepted<R> accepted ->
          CompletableFuture.completedStage(accepted.reply().apply(now));
    };
  }

  <R> void list(Function<Snapshot, R> list, StreamObserver<R> observer) {
    Replies.answer(read().thenApply(list), observer);
  }

  /** A query that throws its rejection. */
  interface Query<R> {
    R apply(Snapshot snapshot) throws Rejection.RejectedException;
  }

  <R> CompletionStage<R> read(Query<R> query) {
    return read()
        .thenApply(now -> {
          try {
            return query.apply(now);
          } catch (Rejection.RejectedException e) {
            throw new CompletionException(e);
          }
        });
  }

  /**
   * Reads the cluster state linearizably. If the read has to wait, the stage completes on the
   * {@code answers} executor.
   */
  private CompletionStage<Snapshot> read() {
    CompletableFuture<Snapshot> read = requests.read().toCompletableFuture();
    return read.isDone() ? read : read.thenApplyAsync(now -> now, answers);
  }
}
