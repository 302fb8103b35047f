package dev.swarm.worker.engine;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import java.net.Socket;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that one task has passed to {@link TaskContext#onStop}. Thread-safe. */
final class StopHooks {
  private static final Logger LOG = LoggerFactory.getLogger(StopHooks.class);
  private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(5);
  private static final int FIRST_SWEEP = 64;
  private static final int LIKELY_LEAK = 10_000;

  private final String taskId;
  private final MemoryTaskLog log;
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

  // Guarded by this.
  private final SequencedMap<Object, AutoCloseable> hooks = new LinkedHashMap<>();
  private int nextSweep = FIRST_SWEEP;
  private boolean stopped;
  private boolean triggered;

  StopHooks(String taskId, MemoryTaskLog log) {
    this.taskId = taskId;
    this.log = log;
  }

  TaskContext.StopHook add(AutoCloseable resource) throws InterruptedException {
    synchronized (this) {
      if (!stopped) {
        if (hooks.size() >= nextSweep) {
          sweep();
        }
        Object key = new Object();
        hooks.put(key, resource);
        return () -> remove(key);
      }
    }
    close(resource);
    throw new InterruptedException("task " + taskId + " was stopped");
  }

  private synchronized void remove(Object key) {
    hooks.remove(key);
  }

  /** Drops the connections that a reconnect loop has closed without removing their hooks. */
  private void sweep() {
    hooks
        .values()
        .removeIf(resource ->
            (resource instanceof Socket socket && socket.isClosed())
                || (resource instanceof Channel channel && !channel.isOpen()));
    nextSweep = Math.max(FIRST_SWEEP, 2 * hooks.size());
    if (hooks.size() >= LIKELY_LEAK) {
      LOG.warn(
          "task {} has {} stop hooks: close the result of onStop when its resource is no longer"
              + " used",
          taskId,
          hooks.size());
    }
  }

  /** Starts to close the resources, once. Never blocks, because the agent's loop calls it. */
  synchronized void start() {
    if (stopped) {
      return;
    }
    stopped = true;
    triggered = !hooks.isEmpty();
    if (triggered) {
      List<AutoCloseable> newestFirst = List.copyOf(hooks.reversed().values());
      hooks.clear();
      NodeThreads.start(() -> closeAll(newestFirst));
    } else {
      finished.complete(true);
    }
  }

  /** Whether {@link #start} found a resource to close. */
  synchronized boolean triggered() {
    return triggered;
  }

  /** Closes the resources and waits for that, so that a replacement task can open them again. */
  void finish() {
    start();
    await(finished, TOTAL_TIMEOUT);
  }

  private void closeAll(List<AutoCloseable> resources) {
    // One hook may wait for a later one: closing a reader blocks until its socket is closed.
    ExecutorService threads = NodeThreads.executor("swarm-stop-hook-" + taskId);
    try {
      for (AutoCloseable resource : resources) {
        await(CompletableFuture.runAsync(() -> close(resource), threads), HOOK_TIMEOUT);
      }
    } finally {
      threads.close();
      finished.complete(true);
    }
  }

  private void close(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Throwable e) {
      log.append(e);
      LOG.warn("a stop hook of task {} failed", taskId, e);
    }
  }

  /** Ignores interrupts, because a stopped task's thread has one pending. */
  private void await(CompletableFuture<?> work, Duration timeout) {
    boolean inTime =
        Timeouts.completeAfter(
                work.handle((result, error) -> true),
                false,
                timeout.toMillis(),
                TimeUnit.MILLISECONDS)
            .join();
    if (!inTime) {
      LOG.warn("a stop hook of task {} has not returned after {} s", taskId, timeout.toSeconds());
    }
  }
}
