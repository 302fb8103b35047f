package dev.swarm.cli.daemon;

import dev.swarm.core.base.io.Reason;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Coordinates a daemon's shutdown between the JVM's shutdown hook, which requests it, and the main
 * thread, which performs it. The exit code is 0 only if the daemon closed without an error.
 */
final class DaemonShutdownCoordinator {
  private static final int FAILED = 1;

  private final CountDownLatch requested = new CountDownLatch(1);
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile int code = FAILED;

  int requestAndAwait() {
    requested.countDown();
    try {
      finished.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return code;
  }

  /**
   * Waits for a shutdown request, closes {@code daemon} and returns the exit code.
   *
   * @param print receives any error message before the requesting thread gets the exit code
   */
  int awaitAndClose(AutoCloseable daemon, Consumer<String> print) throws InterruptedException {
    try {
      requested.await();
      daemon.close();
      code = 0;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      print.accept("error during shutdown: " + Reason.of(e));
    } finally {
      finished.countDown();
    }
    return code;
  }
}
