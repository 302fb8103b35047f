package dev.swarm.host.tls;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;

/**
 * A section in which an application's thread may run Netty's code. Netty leaves thread-local values
 * there, which would keep the library's class loader for as long as the thread lives. Closing the
 * section removes them, unless the thread already used Netty.
 */
public final class BorrowedThread implements AutoCloseable {
  private final boolean wasClean =
      !(Thread.currentThread() instanceof FastThreadLocalThread) && FastThreadLocal.size() == 0;

  /** Runs {@code work} as one section. */
  public static void run(Runnable work) {
    try (var _ = new BorrowedThread()) {
      work.run();
    }
  }

  @Override
  public void close() {
    if (wasClean) {
      FastThreadLocal.removeAll();
    }
  }
}
