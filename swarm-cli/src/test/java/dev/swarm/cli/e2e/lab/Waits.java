package dev.swarm.cli.e2e.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records the latencies of a repeated operation and reports their percentiles. */
public final class Waits {
  /** The operation to time. */
  public interface Asking {
    void ask() throws Exception;
  }

  private final List<Duration> each = new ArrayList<>();

  /** Runs the operation once and records its duration. */
  public void note(Asking asking) throws Exception {
    long start = System.nanoTime();
    asking.ask();
    each.add(Duration.ofNanos(System.nanoTime() - start));
  }

  public Duration median() {
    return at(0.5);
  }

  /** Returns the 95th percentile. */
  public Duration slow() {
    return at(0.95);
  }

  private Duration at(double part) {
    return each.stream().sorted().skip((long) (part * (each.size() - 1))).findFirst().orElseThrow();
  }
}
