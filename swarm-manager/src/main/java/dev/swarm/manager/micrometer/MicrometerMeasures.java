package dev.swarm.manager.micrometer;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.manager.metrics.Measures;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Records the metrics of a manager, reconcilers and watches in a Micrometer registry. In
 * Prometheus, the metrics that Docker Engine also exports have Docker's names.
 */
@PublicApi
public final class MicrometerMeasures implements Measures {
  /** Docker Engine's histogram buckets, plus finer ones for very fast operations. */
  private static final Duration[] USUAL = {
    Duration.ofNanos(100_000),
    Duration.ofMillis(1),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofMillis(2500),
    Duration.ofSeconds(5),
    Duration.ofSeconds(10)
  };

  /** The histogram buckets for failover times. */
  private static final Duration[] LONG = {
    Duration.ofSeconds(1),
    Duration.ofSeconds(2),
    Duration.ofSeconds(3),
    Duration.ofSeconds(4),
    Duration.ofSeconds(5),
    Duration.ofSeconds(8),
    Duration.ofSeconds(15),
    Duration.ofSeconds(30),
    Duration.ofMinutes(1),
    Duration.ofMinutes(5)
  };

  private final Map<Work, Timer> timers = new EnumMap<>(Work.class);
  private final Map<String, ReconcilerMeters> reconcilers = new ConcurrentHashMap<>();
  private final Map<String, WatchMeters> watches = new ConcurrentHashMap<>();
  private final MeterRegistry registry;
  private final Counter entries;
  private final Counter bytes;

  public MicrometerMeasures(MeterRegistry registry) {
    this.registry = registry;
    for (Work work : Work.values()) {
      timers.put(work, timer(registry, work));
    }
    entries =
        Counter.builder("swarm.raft.entries")
            .description("Number of Raft log entries that this manager has applied")
            .register(registry);
    bytes =
        Counter.builder("swarm.raft.entry.bytes")
            .description("Total size of the applied Raft log entries")
            .register(registry);
  }

  private static Timer timer(MeterRegistry registry, Work work) {
    return switch (work) {
      case TURN ->
          timer(
              registry,
              "swarm.manager.loop.turn",
              "Time that the leader takes to process one batch of requests and orchestration work"
                  + " into a Raft entry",
              USUAL);
      case COMMIT ->
          timer(registry, "swarm.raft.transaction.latency", "Raft transaction latency.", USUAL);
      case SNAPSHOT ->
          timer(registry, "swarm.raft.snapshot.latency", "Raft snapshot create latency.", USUAL);
      case READ ->
          timer(registry, "swarm.store.read.tx.latency", "Raft store read tx latency.", USUAL);
      case WRITE ->
          timer(registry, "swarm.store.write.tx.latency", "Raft store write tx latency.", USUAL);
      case SCHEDULING ->
          timer(
              registry,
              "swarm.dispatcher.scheduling.delay",
              "Scheduling delay is the time a task takes to go from NEW to RUNNING state.",
              USUAL);
      case DETECTION ->
          timer(
              registry,
              "swarm.failover.detection",
              "Time from a failed node's last heartbeat until the node was marked Down",
              LONG);
      case REPLACEMENT ->
          timer(
              registry,
              "swarm.failover.replacement",
              "Time from a failed node's last heartbeat until a replacement task ran on another"
                  + " node",
              LONG);
    };
  }

  private static Timer timer(
      MeterRegistry registry, String name, String description, Duration[] buckets) {
    return Timer.builder(name)
        .description(description)
        .serviceLevelObjectives(buckets)
        .register(registry);
  }

  @Override
  public void took(Work work, long nanos) {
    Timer timer = timers.get(work);
    if (timer != null) {
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void applied(int size) {
    entries.increment();
    bytes.increment(size);
  }

  @Override
  public Cancellable reconcilerStarted(String name, ToIntFunction<ReconcilerCount> counts) {
    return reconciler(name).add(counts);
  }

  @Override
  public void reconciled(String name, long nanos, boolean failed) {
    reconciler(name).record(nanos, failed);
  }

  private ReconcilerMeters reconciler(String name) {
    return reconcilers.computeIfAbsent(name, key -> new ReconcilerMeters(registry, name, USUAL));
  }

  @Override
  public Cancellable watchStarted(String kind, BooleanSupplier stale) {
    return watch(kind).add(stale);
  }

  @Override
  public void watchReconnected(String kind) {
    watch(kind).reconnected();
  }

  private WatchMeters watch(String kind) {
    return watches.computeIfAbsent(kind, key -> new WatchMeters(registry, kind));
  }
}
