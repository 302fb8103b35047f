package dev.swarm.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Creates the threads for a node's blocking work. A JVM's virtual threads share a few carriers and
 * are never preempted, so an application that computes on them would stop a node that used them
 * too. An embedded node therefore uses platform threads.
 */
public final class NodeThreads {
  private static final int IDLE_SECONDS_MAX = 5;

  private static volatile boolean virtual;

  private NodeThreads() {}

  /** Switches to the lighter virtual threads. Only for a JVM that runs no application code. */
  public static void useVirtual() {
    virtual = true;
  }

  public static ThreadFactory factory(String name) {
    return (virtual ? Thread.ofVirtual() : Thread.ofPlatform().daemon()).name(name).factory();
  }

  /** Runs {@code work} on a new thread. */
  public static void start(Runnable work) {
    factory("swarm-background").newThread(work).start();
  }

  /** Runs {@code work} on a new platform thread, which may enter a namespace. */
  public static void startPlatform(Runnable work) {
    Thread.ofPlatform().daemon().name("swarm-background").start(work);
  }

  /**
   * Waits for {@code work} on a platform thread. A virtual thread keeps its carrier while a file
   * server hangs, so a few such calls would stop all virtual threads.
   */
  public static <T> T callOnPlatform(Supplier<T> work) {
    if (!Thread.currentThread().isVirtual()) {
      return work.get();
    }
    try {
      return CompletableFuture.supplyAsync(work, NodeThreads::startPlatform).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  /** Returns an executor that never queues work, and has no threads while it is idle. */
  public static ExecutorService executor(String name) {
    return virtual
        ? Executors.newThreadPerTaskExecutor(factory(name))
        : new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            factory(name));
  }
}
