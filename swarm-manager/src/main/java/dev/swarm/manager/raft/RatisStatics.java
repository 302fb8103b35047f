package dev.swarm.manager.raft;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.ReflectionUtils;
import org.apache.ratis.util.TimeoutTimer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fits Ratis's static state to an application server's class loaders. Ratis has no settings. */
final class RatisStatics {
  private static final Logger LOG = LoggerFactory.getLogger(RatisStatics.class);

  private static boolean prepared;

  private RatisStatics() {}

  /** Must precede the first use of Ratis. */
  static synchronized void prepare() {
    if (!prepared) {
      chooseClassLoader();
      replaceTimers();
      prepared = true;
    }
  }

  /** Ratis keeps its first caller's context class loader, and loads Swarm's transport with it. */
  private static void chooseClassLoader() {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(RatisStatics.class.getClassLoader());
    try {
      var _ = ReflectionUtils.getClassLoader();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** The threads of Ratis's own timers never end. */
  private static void replaceTimers() {
    try {
      TimeoutTimer timeouts = TimeoutTimer.getInstance();
      RatisTimers.field(timeouts, "timers")
          .set(timeouts, List.of(MemoizedSupplier.valueOf(ThreadlessTimer::new)));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("cannot replace the Raft library's timers, which keep this class loader", e);
    }
  }

  /** Implements the one method that Ratis calls. */
  private static final class ThreadlessTimer extends Timer {
    private final Executor threads = NodeThreads.executor("raft-timeout");

    ThreadlessTimer() {
      super(/* isDaemon= */ true);
      cancel(); // ends the thread that the superclass has started
    }

    @Override
    public void schedule(TimerTask task, long delayMillis) {
      var _ = Timeouts.schedule(threads, task, delayMillis, TimeUnit.MILLISECONDS);
    }
  }
}
