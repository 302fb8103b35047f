package dev.swarm.manager.bench;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Meta;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.metrics.Measured;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.metrics.Measures.Work;
import dev.swarm.manager.micrometer.MicrometerMeasures;
import dev.swarm.manager.raft.MemoryLog;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the overhead of metrics on a saturated control loop, in the worst case: tiny changes and
 * an in-memory log. The result is the sample count times the cost per sample, divided by the loop's
 * CPU time. Comparing runs with and without metrics would be too noisy.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 2, time = 3)
@Measurement(iterations = 3, time = 3)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx1g", "--sun-misc-unsafe-memory-access=allow"})
public class MetricsBenchmark {
  private static final int CALIBRATION = 5_000_000;
  private static final double WANTED_PERCENT = 1;

  private final Clock clock = new SystemClock();
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final Measures measures = new MicrometerMeasures(registry);
  private final CompletableFuture<Long> thread = new CompletableFuture<>();
  private ThreadEventLoop events;
  private MemoryLog log;
  private Requests requests;

  @Setup(Level.Trial)
  public void start() throws IOException {
    events = new ThreadEventLoop("bench", Throwable::printStackTrace);
    events.execute(() -> thread.complete(Thread.currentThread().threadId()));
    log = new MemoryLog(new Peer("bench", "localhost:2377"), Runnable::run);
    Measured measured = new Measured(measures, clock);
    ControlLoop control =
        new ControlLoop(
            measured.log(log), events, clock, new RandomIds(new SecureRandom()), Controllers.ALL);
    control.runTurnsBy(measured.turns());
    requests = measured.requests(control);
    log.start(measured.machine(control.stateMachine()));
  }

  @Benchmark
  @Threads(64)
  public long change() {
    String id = Thread.currentThread().getName();
    return requests
        .submit((draft, context) ->
            Verdict.accept(
                List.of(
                    new Change.PutConfig(
                        new Config(id, Meta.NONE, docker.swarmkit.v1.Config.getDefaultInstance()))),
                snapshot -> snapshot.index()))
        .toCompletableFuture()
        .join();
  }

  @TearDown(Level.Trial)
  public void stop() {
    long worked = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.join());
    long measured =
        registry.getMeters().stream()
            .filter(meter -> meter instanceof Timer)
            .mapToLong(meter -> ((Timer) meter).count())
            .sum();
    double percent = 100.0 * measured * nanosEach() / worked;
    System.out.printf(
        "%nFIGURE measuring: %.2f %% of a busy control loop (wanted below %.0f %%)%s%n",
        percent, WANTED_PERCENT, percent < WANTED_PERCENT ? "" : "  MISSED");
    log.close();
    events.close();
  }

  private double nanosEach() {
    long start = clock.nanoTime();
    for (int i = 0; i < CALIBRATION; i++) {
      measures.took(Work.TURN, clock.nanoTime() - start);
    }
    return (double) (clock.nanoTime() - start) / CALIBRATION + nanosOfClock();
  }

  private double nanosOfClock() {
    long start = clock.nanoTime();
    long last = start;
    for (int i = 0; i < CALIBRATION; i++) {
      last = Math.max(last, clock.nanoTime());
    }
    return (double) (last - start) / CALIBRATION;
  }
}
