package dev.swarm.manager.bench;

import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfRequest;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures a what-if prediction for one node of 1,000, with 20,000 tasks. Each measurement is the
 * first prediction in a new JVM, with the daemon's compiler setting.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@Fork(
    value = 5,
    jvmArgs = {"-Xmx512m", "-XX:TieredStopAtLevel=1"})
public class WhatIfBenchmark {
  private static final int NODES = 1_000;
  private static final int TASKS = 20_000;

  @Param({"lose", "drain"})
  public String event = "lose";

  @Param({"1", "200"})
  public int services = 1;

  private Snapshot snapshot = Snapshot.EMPTY;

  @Setup
  public void build() {
    snapshot = BenchmarkClusters.running(services, TASKS / services, NODES);
  }

  @Benchmark
  public Prediction predict() throws RejectedException {
    WhatIfRequest.Builder request = WhatIfRequest.newBuilder();
    Prediction prediction =
        WhatIf.predict(
            Backlog.unknown(snapshot),
            (event.equals("lose") ? request.addLose("host-7") : request.addDrain("host-7")).build(),
            Map.of(),
            snapshot.at().plusSeconds(60),
            () -> false);
    if (!prediction.getFits() || prediction.getChangesCount() != TASKS / NODES) {
      throw new IllegalStateException("the node's tasks do not all move: " + prediction);
    }
    return prediction;
  }
}
