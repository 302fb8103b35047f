package dev.swarm.manager.loop;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.loop.Draft;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Bounded queue of API requests for the control loop. Only the event loop uses it, unless noted.
 */
final class RequestQueue {
  static final int COUNT_MAX = 20_000;

  /**
   * Maximum size of one request's changes. Large enough for the biggest config or service update,
   * and small enough for a partly filled Raft entry.
   */
  private static final int BYTES_MAX = ReplicatedLog.ENTRY_BYTES_MAX / 8 * 5;

  private final Faults faults;
  private final Supplier<Snapshot> committed;
  private final BiConsumer<Snapshot, Delta> effects;
  private final AtomicInteger count = new AtomicInteger(); // shared with callers
  private final ArrayDeque<PendingRequest<?>> waiting = new ArrayDeque<>();

  private record PendingRequest<R>(Decision<R> decision, CompletableFuture<R> reply) {}

  /**
   * Creates a queue. {@code committed} supplies the cluster state for replies; {@code effects}
   * receives each accepted request's changes.
   */
  RequestQueue(Faults faults, Supplier<Snapshot> committed, BiConsumer<Snapshot, Delta> effects) {
    this.faults = faults;
    this.committed = committed;
    this.effects = effects;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Thread-safe. */
  int count() {
    return count.get();
  }

  /** Reserves capacity for one {@link #add}; returns false if the queue is full. Thread-safe. */
  boolean reserve() {
    if (count.incrementAndGet() > COUNT_MAX) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  <R> void add(Decision<R> decision, CompletableFuture<R> reply) {
    waiting.add(new PendingRequest<>(decision, reply));
  }

  void refuse(Throwable why) {
    waiting.forEach(pendingRequest -> pendingRequest.reply.completeExceptionally(why));
    count.addAndGet(-waiting.size());
    waiting.clear();
  }

  /**
   * Accepts or rejects queued requests in order, adding their changes to the iteration's Raft entry
   * until it reaches {@code bytesMax}.
   */
  void decide(ControlLoopIteration controlLoopIteration, int bytesMax) {
    while (!waiting.isEmpty()
        && controlLoopIteration.draft().bytes() < bytesMax
        && !controlLoopIteration.draft().raisesLevel()) {
      PendingRequest<?> pendingRequest = waiting.poll();
      count.decrementAndGet();
      decide(pendingRequest, controlLoopIteration);
    }
  }

  private <R> void decide(
      PendingRequest<R> pendingRequest, ControlLoopIteration controlLoopIteration) {
    try {
      Draft draft = controlLoopIteration.draft();
      Verdict<R> verdict =
          draft.decide(FeatureLevels.guard(draft.snapshot(), pendingRequest.decision));
      switch (verdict) {
        case Verdict.Rejected<R> rejected ->
            controlLoopIteration.refuse(
                pendingRequest.reply, new RejectedException(rejected.rejection()));
        case Verdict.Accepted<R> accepted -> accept(pendingRequest, accepted, controlLoopIteration);
      }
    } catch (RuntimeException | Error failure) {
      // The draft is unchanged, so the internal error fails only this request.
      pendingRequest.reply.completeExceptionally(new Decision.FaultException(failure));
      faults.contain("the leader cannot process an API request", failure);
    }
  }

  private <R> void accept(
      PendingRequest<R> pendingRequest,
      Verdict.Accepted<R> accepted,
      ControlLoopIteration controlLoopIteration) {
    EntryCodec.Encoded encoded = controlLoopIteration.draft().encode(accepted.changes());
    if (encoded.bytes() > BYTES_MAX) {
      pendingRequest.reply.completeExceptionally(new RejectedException(tooLarge(encoded.bytes())));
      return;
    }
    if (!accepted.changes().isEmpty()) {
      EntryCodec.verify(encoded);
      controlLoopIteration.draft().add(accepted.changes(), encoded, effects);
      if (pendingRequest.decision instanceof Attribution.Attributed<R> attributed) {
        controlLoopIteration.attribute(attributed.request());
      }
    }
    controlLoopIteration.answer(
        pendingRequest.reply, () -> accepted.reply().apply(committed.get()));
  }

  private static Rejection tooLarge(int bytes) {
    return Rejection.invalid(
        "the request is too large: " + bytes + " bytes, at most " + BYTES_MAX + " are allowed");
  }
}
