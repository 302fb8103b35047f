package dev.swarm.cli.e2e.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records the latencies of a repeated operation and reports their percentiles. */
public final class LatencyRecorder {
  public interface TimedOperation {
    void ask() throws Exception;
  }

  private final List<Duration> each = new ArrayList<>();

  public void measure(TimedOperation timedOperation) throws Exception {
    long start = System.nanoTime();
    timedOperation.ask();
    each.add(Duration.ofNanos(System.nanoTime() - start));
  }

  public Duration median() {
    return at(0.5);
  }

  public Duration p95() {
    return at(0.95);
  }

  private Duration at(double part) {
    return each.stream().sorted().skip((long) (part * (each.size() - 1))).findFirst().orElseThrow();
  }
}
