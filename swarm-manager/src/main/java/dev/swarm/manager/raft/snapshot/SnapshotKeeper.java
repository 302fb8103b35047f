package dev.swarm.manager.raft.snapshot;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.StateMachine;
import dev.swarm.core.base.io.StateMachine.Image;
import dev.swarm.core.base.io.StateMachine.SnapshotRule;
import dev.swarm.manager.raft.storage.UnsealException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Raft snapshots in the background when they are due, so that the log can be compacted. Also
 * fetches the leader's snapshot if this replica lags too far behind.
 */
public final class SnapshotKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotKeeper.class);

  /**
   * Consecutive write failures that stop the log. A few may be transient, but the log must not grow
   * forever.
   */
  private static final int FAILURES_MAX = 3;

  /** Below this total entry size, a replay is too short to justify a snapshot. */
  private static final long BYTES_MIN = 8 << 20;

  private final SnapshotLimits limits;
  private final Snapshots snapshots;
  private final ExecutorService executor;
  private final SnapshotFetch fetch;
  private final AtomicInteger failures = new AtomicInteger();

  private volatile Optional<Request> request = Optional.empty();

  private record Request(long afterIndex, CompletableFuture<Snapshots.Stored> written) {}

  // Accessed only by the apply loop, except that the writer resets the flag.
  private long entries;
  private long bytes;
  private volatile boolean writing;

  public SnapshotKeeper(
      SnapshotLimits limits, Snapshots snapshots, ExecutorService executor, SnapshotFetch fetch) {
    this.limits = limits;
    this.snapshots = snapshots;
    this.executor = executor;
    this.fetch = fetch;
  }

  /** Receives the result of writing or fetching a Raft snapshot. */
  public interface Outcome {
    /**
     * Called when this replica has written a snapshot, so the log may drop the entries that it
     * covers. Not called for a fetched snapshot.
     */
    void covered(Snapshots.Stored stored);

    /**
     * Called after several consecutive write failures, or if a fetched snapshot fails to decrypt.
     */
    void failed(Throwable cause);
  }

  /** Makes a snapshot due at each entry after {@code index}, until one is written. */
  public CompletableFuture<Snapshots.Stored> requestAfter(long index) {
    Request next = new Request(index, new CompletableFuture<>());
    request = Optional.of(next);
    return next.written();
  }

  private Optional<CompletableFuture<Snapshots.Stored>> requestAt(long index) {
    return request
        .filter(open -> index > open.afterIndex() && !open.written().isDone())
        .map(Request::written);
  }

  /** Counts an applied entry and starts a snapshot if one is due. Call on the apply loop. */
  public void applied(long term, long index, int sizeBytes, StateMachine machine, Outcome outcome) {
    entries++;
    bytes += sizeBytes;
    SnapshotRule rule =
        machine
            .snapshotRule()
            .orElseGet(() -> new SnapshotRule(limits.entries(), limits.kept() - 1));
    boolean due =
        entries >= rule.entries()
            || bytes >= bytesBetweenSnapshots()
            || requestAt(index).isPresent();
    if (!due || writing) {
      return;
    }
    Image taken = machine.image();
    snapshots.keep(rule.older() + 1);
    writing = true;
    entries = 0;
    bytes = 0;
    try {
      executor.execute(() -> write(term, index, taken, outcome));
    } catch (RejectedExecutionException e) {
      writing = false; // The log is being closed.
    }
  }

  /**
   * Returns how many bytes of Raft entries trigger a snapshot: the newest snapshot's size, within
   * limits. This balances replay time after a restart against the cost of writing snapshots.
   */
  public long bytesBetweenSnapshots() {
    long stateBytes = snapshots.latest().map(Snapshots.Stored::sizeBytes).orElse(0L);
    return Math.min(limits.bytes(), Math.max(BYTES_MIN, stateBytes));
  }

  /**
   * Restarts the count of entries toward the next Raft snapshot, after one was loaded. Call on the
   * state machine's thread.
   */
  public void restored(long term, long index) {
    entries = 0;
    bytes = 0;
    LOG.info("restored state from the Raft snapshot at entry {}, term {}", index, term);
  }

  private void write(long term, long index, Image image, Outcome outcome) {
    try {
      Snapshots.Stored stored = snapshots.write(term, index, image);
      LOG.info("wrote the Raft snapshot at entry {}: {} bytes", index, stored.sizeBytes());
      failures.set(0);
      outcome.covered(stored);
      requestAt(index).ifPresent(written -> written.complete(stored));
    } catch (IOException | RuntimeException e) {
      requestAt(index).ifPresent(written -> written.completeExceptionally(e));
      if (executor.isShutdown()) {
        LOG.debug("abandoned the Raft snapshot at entry {}: the Raft log is closing", index, e);
        return;
      }
      LOG.error("cannot write the Raft snapshot at entry {}", index, e);
      if (failures.incrementAndGet() >= FAILURES_MAX) {
        outcome.failed(e);
      }
    } finally {
      writing = false;
    }
  }

  /**
   * Fetches the leader's newest snapshot.
   *
   * @param applied the index of the last applied entry
   * @return the snapshot to load; empty if the leader has no newer one
   */
  public CompletableFuture<Optional<Snapshots.Stored>> fetch(
      String leaderId, long applied, Outcome outcome) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            try {
              return fetch.from(leaderId, applied);
            } catch (UnsealException e) {
              // A retry would fail too: this manager lacks the key, or the leader's file is
              // corrupt.
              outcome.failed(e);
              throw new CompletionException(e);
            } catch (IOException | RuntimeException e) {
              LOG.warn(
                  "could not fetch a Raft snapshot from the leader {}: {}", leaderId, Reason.of(e));
              throw new CompletionException(e);
            }
          },
          executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
