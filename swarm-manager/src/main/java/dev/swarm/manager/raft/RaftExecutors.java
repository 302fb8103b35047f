package dev.swarm.manager.raft;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Thread pools of one Raft log, in addition to Ratis's own. Incoming votes and heartbeats, incoming
 * entries, and snapshot writes and downloads use three separate pools so that they cannot delay
 * each other. Idle threads exit, except the timer's.
 */
final class RaftExecutors implements AutoCloseable {
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final ExecutorService control;
  private final ExecutorService bulk;
  private final ExecutorService snapshots;
  private final ScheduledExecutorService timer;
  private final ThreadFactory closers;

  RaftExecutors(String peerId) {
    // Calls that arrive after shutdown still need a reply, so they run on the caller's thread.
    control = pool("raft-control-" + peerId, 4, (task, closed) -> task.run());
    bulk = pool("raft-bulk-" + peerId, 4, (task, closed) -> task.run());
    // One thread writes and one fetches, so a download does not wait for a snapshot write.
    snapshots = pool("raft-snapshot-" + peerId, 2, new ThreadPoolExecutor.AbortPolicy());
    var scheduled = new ScheduledThreadPoolExecutor(1, named("raft-timer-" + peerId));
    scheduled.setRemoveOnCancelPolicy(true);
    timer = scheduled;
    closers = named("raft-close-" + peerId);
  }

  /** Returns the pool for votes, heartbeats and shutdown. */
  ExecutorService control() {
    return control;
  }

  /** Returns the pool for log entries and for serving snapshot chunks. */
  ExecutorService bulk() {
    return bulk;
  }

  ExecutorService snapshots() {
    return snapshots;
  }

  ScheduledExecutorService timer() {
    return timer;
  }

  /** Runs {@code task} on a new thread, for which {@link #close} does not wait. */
  void runDetached(Runnable task) {
    closers.newThread(task).start();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    snapshots.shutdownNow();
    bulk.shutdown();
    control.shutdown();
    boolean interrupted = false;
    for (ExecutorService executor : new ExecutorService[] {timer, snapshots, bulk, control}) {
      try {
        executor.awaitTermination(10, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static ExecutorService pool(
      String name, int threads, RejectedExecutionHandler afterClose) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE.toMillis(),
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            named(name),
            afterClose);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private static ThreadFactory named(String name) {
    ThreadFactory threads = Executors.defaultThreadFactory();
    return task -> {
      Thread thread = threads.newThread(task);
      thread.setName(name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
