package dev.swarm.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the timeouts of {@link CompletableFuture}. They need the common pool, which an
 * application can occupy. This timer's thread ends when it is idle.
 */
public final class Timeouts {
  private static final int IDLE_SECONDS_MAX = 5;
  private static final ScheduledThreadPoolExecutor TIMER = timer();

  private Timeouts() {}

  private static ScheduledThreadPoolExecutor timer() {
    var timer = new ScheduledThreadPoolExecutor(1, Timeouts::thread);
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  private static Thread thread(Runnable work) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("swarm-timeout")
            .inheritInheritableThreadLocals(false)
            .unstarted(work);
    thread.setContextClassLoader(Timeouts.class.getClassLoader());
    return thread;
  }

  /** Passes {@code work} to {@code executor} after the delay, unless the result is cancelled. */
  public static Future<?> schedule(Executor executor, Runnable work, long delay, TimeUnit unit) {
    return TIMER.schedule(() -> executor.execute(work), delay, unit);
  }

  /** Like {@link CompletableFuture#delayedExecutor(long, TimeUnit, Executor)}. */
  public static Executor delayed(long delay, TimeUnit unit, Executor executor) {
    return work -> {
      var _ = schedule(executor, work, delay, unit);
    };
  }

  /** Like {@link CompletableFuture#completeOnTimeout}. */
  public static <T extends @Nullable Object> CompletableFuture<T> completeAfter(
      CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
    return unlessDone(future, () -> future.complete(value), timeout, unit);
  }

  /** Like {@link CompletableFuture#orTimeout}. */
  public static <T extends @Nullable Object> CompletableFuture<T> failAfter(
      CompletableFuture<T> future, long timeout, TimeUnit unit) {
    return unlessDone(
        future, () -> future.completeExceptionally(new TimeoutException()), timeout, unit);
  }

  private static <T extends @Nullable Object> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, Runnable action, long timeout, TimeUnit unit) {
    if (!future.isDone()) {
      Future<?> timer = TIMER.schedule(action, timeout, unit);
      var _ = future.whenComplete((result, failure) -> timer.cancel(false));
    }
    return future;
  }
}
