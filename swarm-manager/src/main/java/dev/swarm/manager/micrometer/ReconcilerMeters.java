package dev.swarm.manager.micrometer;

import dev.swarm.core.api.Cancellable;
import dev.swarm.manager.metrics.Measures.ReconcilerCount;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/** The meters of all reconcilers with one name. Thread-safe. */
final class ReconcilerMeters {
  private final Set<ToIntFunction<ReconcilerCount>> open = ConcurrentHashMap.newKeySet();
  private final Timer successes;
  private final Timer failures;

  ReconcilerMeters(MeterRegistry registry, String name, Duration[] buckets) {
    successes = calls(name, "success").serviceLevelObjectives(buckets).register(registry);
    failures = calls(name, "failure").serviceLevelObjectives(buckets).register(registry);
    for (ReconcilerCount count : ReconcilerCount.values()) {
      Gauge.builder(
              "swarm.reconciler." + count.name().toLowerCase(Locale.ROOT),
              () -> open.stream().mapToInt(counts -> counts.applyAsInt(count)).sum())
          .description(describe(count))
          .tag("reconciler", name)
          .register(registry);
    }
  }

  private static Timer.Builder calls(String name, String outcome) {
    return Timer.builder("swarm.reconciler.calls")
        .description("Duration of a reconciler's calls")
        .tags("reconciler", name, "outcome", outcome);
  }

  private static String describe(ReconcilerCount count) {
    return switch (count) {
      case QUEUED -> "Keys that are due, and wait for their call";
      case RUNNING -> "Calls that are running";
      case BLOCKED -> "Calls that have run for 30 s";
      case FAILING -> "Keys whose last call failed";
    };
  }

  Cancellable add(ToIntFunction<ReconcilerCount> counts) {
    open.add(counts);
    return () -> open.remove(counts);
  }

  void record(long nanos, boolean failed) {
    (failed ? failures : successes).record(nanos, TimeUnit.NANOSECONDS);
  }
}
