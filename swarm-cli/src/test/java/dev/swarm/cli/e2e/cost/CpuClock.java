package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.worker.os.libc.CLibrary;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;

/**
 * Reads the CPU time of some processes, without their children. Unlike {@link ProcessHandle}, which
 * counts ticks of 10 ms, it resolves a single request.
 */
record CpuClock(List<Long> pids) {
  private static final Duration IDLE_PERIOD = Duration.ofMillis(15);
  private static final double IDLE_MILLIS = 0.4;
  private static final int PERIODS_MAX = 100;

  double millis() {
    return pids.stream().mapToDouble(CpuClock::millis).sum();
  }

  /** Waits for the end of the work that a request has caused. */
  double millisWhenIdle() {
    double now = millis();
    for (int period = 0; period < PERIODS_MAX; period++) {
      double before = now;
      Poller.pause(IDLE_PERIOD);
      now = millis();
      if (now - before < IDLE_MILLIS) {
        break;
      }
    }
    return now;
  }

  private static double millis(long pid) {
    ByteBuffer clock = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
    assertEquals(0, CLibrary.call("clock_getcpuclockid", pid, clock.array()), "process " + pid);
    ByteBuffer time = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.nativeOrder());
    assertEquals(0, CLibrary.call("clock_gettime", clock.getInt(), time.array()));
    return time.getLong() * 1e3 + time.getLong() / 1e6;
  }
}
