package dev.swarm.manager.rpc.edge;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Starts a new TLS handshake only when little handshake work is queued. If thousands of handshakes
 * advanced together, all would finish too late for their clients. The JDK's computations run on a
 * few threads; BoringSSL's are short and run on the event loop. A client that stalls during its
 * handshake occupies nothing here.
 *
 * <p>The newest waiting handshake starts first: under overload, the oldest clients are about to
 * time out. The connection quotas limit the number of waiting handshakes. Thread-safe.
 */
final class HandshakeQueue implements Executor {
  /** Enough queued work to keep a thread busy while the event loops read from their sockets. */
  static final int BACKLOG_PER_THREAD = 8;

  private final Executor threads;
  private final int threadsMax;
  private final Queue<Runnable> computations = new ArrayDeque<>(); // guarded by this
  private final SequencedSet<Start> waiting = new LinkedHashSet<>(); // guarded by this
  private int busyThreads; // guarded by this

  /** The number of unfinished computations and starts. Guarded by this. */
  private int backlog;

  /**
   * A handshake that has not started.
   *
   * @param loop the connection's event loop
   * @param action passes the client's first bytes to TLS
   */
  record Start(Executor loop, Runnable action) {}

  /**
   * @param threads must not queue tasks behind unrelated work
   * @param threadsMax the maximum number of concurrent computations
   */
  HandshakeQueue(Executor threads, int threadsMax) {
    this.threads = threads;
    this.threadsMax = threadsMax;
  }

  /**
   * Starts a TLS handshake on its event loop when few enough handshake computations are pending.
   */
  void add(Start start) {
    synchronized (this) {
      waiting.add(start);
    }
    startWaiting();
  }

  synchronized void remove(Start start) {
    waiting.remove(start);
  }

  /** Queues a computation of a handshake that has started. */
  @Override
  public void execute(Runnable computation) {
    synchronized (this) {
      backlog++;
      computations.add(computation);
    }
    addThreadIfNeeded();
  }

  private void addThreadIfNeeded() {
    synchronized (this) {
      if (computations.isEmpty() || busyThreads == threadsMax) {
        return;
      }
      busyThreads++;
    }
    threads.execute(this::compute);
  }

  private void compute() {
    try {
      for (Runnable next = nextComputation(); next != null; next = nextComputation()) {
        runCounted(next);
      }
    } finally {
      synchronized (this) {
        busyThreads--;
      }
      addThreadIfNeeded();
    }
  }

  private synchronized @Nullable Runnable nextComputation() {
    return computations.poll();
  }

  private void runCounted(Runnable work) {
    try {
      work.run();
    } finally {
      finished();
      startWaiting();
    }
  }

  private synchronized void finished() {
    backlog--;
  }

  private void startWaiting() {
    for (Start next = nextStart(); next != null; next = nextStart()) {
      Runnable action = next.action();
      try {
        next.loop().execute(() -> runCounted(action));
      } catch (RejectedExecutionException closing) {
        finished();
      }
    }
  }

  private synchronized @Nullable Start nextStart() {
    if (waiting.isEmpty() || backlog >= threadsMax * BACKLOG_PER_THREAD) {
      return null;
    }
    backlog++;
    return waiting.removeLast();
  }
}
