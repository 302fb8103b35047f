package dev.swarm.manager.raft;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * The single thread that calls the Raft state machine, in submission order. Queued entries are
 * limited by size; submitters block while the queue is full.
 */
final class ApplyLoop implements AutoCloseable {
  private static final int WAITING_KIB_MAX = 4 << 10;

  interface Task {
    void run() throws IOException;
  }

  private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(WAITING_KIB_MAX);
  private final Thread thread;
  private final Consumer<Throwable> errorHandler;
  private volatile boolean stopping;

  /** Creates a loop that passes task exceptions to {@code errorHandler} and continues. */
  ApplyLoop(String peerId, Consumer<Throwable> errorHandler) {
    this.errorHandler = errorHandler;
    thread = Thread.ofPlatform().name("raft-apply-" + peerId).daemon().unstarted(this::loop);
    thread.start();
  }

  /** Queues {@code task} without blocking or a size limit; for infrequent tasks. */
  void execute(Runnable task) {
    queue.add(task);
  }

  /** Queues {@code task}; blocks while the queue is over its size limit. */
  void submit(int bytes, Runnable task) {
    int kib = Math.min(WAITING_KIB_MAX, 1 + bytes / 1024);
    // An interrupt must not lose an entry, and the loop always frees space eventually.
    capacity.acquireUninterruptibly(kib);
    queue.add(() -> {
      try {
        task.run();
      } finally {
        capacity.release(kib);
      }
    });
  }

  /** Queues {@code task} and waits for it to finish. */
  void call(Task task) throws IOException {
    var done = new CompletableFuture<Void>();
    execute(() -> {
      try {
        task.run();
        done.complete(null);
      } catch (IOException | RuntimeException | Error e) {
        done.completeExceptionally(e);
      }
    });
    try {
      done.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the Raft state machine");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    }
  }

  /**
   * Runs the queued tasks and stops the thread. Blocks until then, unless called on that thread.
   */
  @Override
  public void close() {
    queue.add(() -> stopping = true);
    if (Thread.currentThread() == thread) {
      return;
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void loop() {
    while (!stopping) {
      try {
        queue.take().run();
      } catch (InterruptedException e) {
        // Only a faulty state machine interrupts this thread; only close() may stop it.
      } catch (RuntimeException | Error e) {
        errorHandler.accept(e);
      }
    }
  }
}
