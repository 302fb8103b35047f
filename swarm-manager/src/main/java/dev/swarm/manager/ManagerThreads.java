package dev.swarm.manager;

import dev.swarm.core.api.EventLoop;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.ThreadEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The event loops and thread pools of a manager. */
final class ManagerThreads {
  private static final Duration LAST_WRITE_WITHIN = Duration.ofSeconds(10);

  final EventLoop controlEvents;
  final EventLoop dispatchEvents;
  final EventLoop memberEvents;
  final EventLoop logEvents;
  final ExecutorService blocking = NodeThreads.executor("swarm-manager");
  final ExecutorService portCalls = portCallPool();

  /**
   * @param shared replaces the manager's own event loops; the caller closes it
   * @param onFailure receives a loop's name, and the exception of one of its tasks
   */
  ManagerThreads(Optional<EventLoop> shared, BiConsumer<String, Throwable> onFailure) {
    controlEvents = shared.orElseGet(() -> eventLoop("swarm-control", onFailure));
    dispatchEvents = shared.orElseGet(() -> eventLoop("swarm-dispatcher", onFailure));
    memberEvents = shared.orElseGet(() -> eventLoop("swarm-members", onFailure));
    logEvents = shared.orElseGet(() -> eventLoop("swarm-logs", onFailure));
  }

  private static ThreadEventLoop eventLoop(String name, BiConsumer<String, Throwable> onFailure) {
    return new ThreadEventLoop(name, failure -> onFailure.accept(name, failure));
  }

  /**
   * Creates the thread pool for gRPC calls on the TCP port. gRPC's shared pool is avoided because a
   * TLS server never releases it, so its threads would outlive the manager. After shutdown, tasks
   * run on the caller's thread.
   */
  private static ExecutorService portCallPool() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        1,
        TimeUnit.MINUTES,
        new SynchronousQueue<>(),
        Thread.ofPlatform().daemon().name("swarm-rpc-", 0).factory(),
        (task, executor) -> task.run());
  }

  /** A platform thread: it wakes every second, and a virtual thread would wake several others. */
  static Thread newMembershipThread(Runnable check) {
    return Thread.ofPlatform().daemon().name("swarm-membership").unstarted(check);
  }

  void stopPools() {
    portCalls.shutdown();
    blocking.shutdownNow();
  }

  void closeLoops() {
    for (EventLoop loop : List.of(memberEvents, controlEvents, dispatchEvents, logEvents)) {
      if (loop instanceof ThreadEventLoop own) {
        own.close();
      }
    }
    // This loop writes the key files, which the caller may delete or reuse next.
    if (memberEvents instanceof ThreadEventLoop own) {
      var _ = own.awaitTermination(LAST_WRITE_WITHIN);
    }
  }
}
