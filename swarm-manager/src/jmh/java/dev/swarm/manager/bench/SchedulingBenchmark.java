package dev.swarm.manager.bench;

import dev.swarm.core.store.Snapshot;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how long a new leader takes to assign all pending tasks, including its initial
 * reconciliation of every object.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 5)
@Measurement(iterations = 3)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx2g", "-XX:+UseParallelGC"})
public class SchedulingBenchmark {
  @Param({"1000/1000", "100000/1000", "100000/100000", "1000000/100000"})
  public String tasksOnNodes = "1000/1000";

  @Param({"false", "true"})
  public boolean constraint;

  private int tasks;
  private byte[] image = new byte[0];
  private ControlLoopHarness controlLoopHarness;
  private Snapshot result = Snapshot.EMPTY;

  @Setup(Level.Trial)
  public void build() {
    String[] parts = tasksOnNodes.split("/", 2);
    tasks = Integer.parseInt(parts[0]);
    image =
        BenchmarkClusters.image(
            BenchmarkClusters.pending(tasks, Integer.parseInt(parts[1]), constraint));
  }

  @Setup(Level.Iteration)
  public void restore() {
    controlLoopHarness = new ControlLoopHarness(image, snapshot -> snapshot.waiting().isEmpty());
  }

  @Benchmark
  public Snapshot schedule() throws InterruptedException {
    result = controlLoopHarness.run();
    return result;
  }

  @TearDown(Level.Iteration)
  public void check() {
    controlLoopHarness.close();
    BenchmarkClusters.check(result, tasks, constraint);
    // Two states of a million tasks do not fit into the benchmark's heap limit.
    result = Snapshot.EMPTY;
    controlLoopHarness = null;
  }
}
