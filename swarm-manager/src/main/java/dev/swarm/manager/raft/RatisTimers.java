package dev.swarm.manager.raft;

import java.lang.reflect.Field;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.JvmPauseMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops two timers for which Ratis has no setting: the pause monitor, whose actions are disabled,
 * and the 0.1 s poll for committed entries. If another version of Ratis lacks the fields, the
 * timers keep running.
 */
final class RatisTimers {
  private static final Logger LOG = LoggerFactory.getLogger(RatisTimers.class);

  private RatisTimers() {}

  static void stop(RaftServer server, RaftServer.Division division) {
    try {
      ((JvmPauseMonitor) field(server, "pauseMonitor").get(server)).stop();
      Object state = field(division, "state").get(division);
      Object updater = ((Supplier<?>) field(state, "stateMachineUpdater").get(state)).get();
      field(updater, "awaitForSignal").set(updater, new LatchedSignal());
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("cannot stop the Raft library's idle timers", e);
    }
  }

  static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Ratis polls because its own signal is lost if sent just before the thread waits. */
  private static final class LatchedSignal extends AwaitForSignal {
    private static final int WAIT_SECONDS_MAX = 3;

    private final Semaphore signals = new Semaphore(1);

    LatchedSignal() {
      super("commit");
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
      boolean signalled = signals.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
      return signals.drainPermits() > 0 || signalled;
    }

    @Override
    public void signal() {
      signals.release();
    }
  }
}
