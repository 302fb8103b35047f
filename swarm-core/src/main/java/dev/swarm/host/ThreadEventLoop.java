package dev.swarm.host;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An event loop that runs on its own thread. If a task throws, the loop passes the exception to an
 * error handler and continues. No task starts after {@link #close}.
 */
public final class ThreadEventLoop implements EventLoop, AutoCloseable {
  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> errorHandler;
  private volatile boolean closed;
  private volatile Optional<Thread> thread = Optional.empty();

  /**
   * Creates a loop whose thread is called {@code name}.
   *
   * @param errorHandler receives each exception that a task throws, on the loop's thread
   */
  public ThreadEventLoop(String name, Consumer<Throwable> errorHandler) {
    this.errorHandler = errorHandler;
    this.executor = new ScheduledThreadPoolExecutor(1, worker -> newThread(name, worker));
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private Thread newThread(String name, Runnable worker) {
    Thread created = Thread.ofPlatform().name(name).daemon().unstarted(worker);
    thread = Optional.of(created);
    return created;
  }

  @Override
  public void execute(Runnable task) {
    try {
      executor.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      // The loop is closed, so the task is dropped.
    }
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    try {
      // The conversion saturates instead of overflowing on huge delays.
      long nanos = TimeUnit.NANOSECONDS.convert(delay);
      Future<?> future = executor.schedule(() -> run(task), nanos, TimeUnit.NANOSECONDS);
      return () -> future.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  private void run(Runnable task) {
    if (closed) {
      return; // Shutdown discards only the tasks that are not due yet.
    }
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      errorHandler.accept(failure);
    }
  }

  /**
   * Discards queued tasks and returns without waiting. The running task is not interrupted, because
   * that would close any file channel it is writing to.
   */
  @Override
  public void close() {
    closed = true;
    executor.shutdown();
  }

  /**
   * Waits until the loop is closed and its last task has ended. An interrupt does not end the wait
   * and stays pending.
   *
   * @return false after the timeout, and immediately when called on the loop itself
   */
  public boolean awaitTermination(Duration timeout) {
    if (thread.equals(Optional.of(Thread.currentThread()))) {
      return false;
    }
    long startNanos = System.nanoTime();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          long leftNanos = timeout.toNanos() - (System.nanoTime() - startNanos);
          return executor.awaitTermination(leftNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
