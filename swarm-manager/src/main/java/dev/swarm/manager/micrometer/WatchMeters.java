package dev.swarm.manager.micrometer;

import dev.swarm.core.api.Cancellable;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The meters of all watches of one kind of object. Thread-safe. */
final class WatchMeters {
  private final Set<BooleanSupplier> open = ConcurrentHashMap.newKeySet();
  private final Counter reconnects;

  WatchMeters(MeterRegistry registry, String kind) {
    Gauge.builder("swarm.watch.open", open::size)
        .description("Watches that have not been closed")
        .tag("kind", kind)
        .register(registry);
    Gauge.builder(
            "swarm.watch.stale", () -> open.stream().filter(BooleanSupplier::getAsBoolean).count())
        .description("Watches whose cache is no longer current")
        .tag("kind", kind)
        .register(registry);
    reconnects =
        Counter.builder("swarm.watch.reconnects")
            .description("Number of times that a watch has recovered from a lost connection")
            .tag("kind", kind)
            .register(registry);
  }

  Cancellable add(BooleanSupplier stale) {
    open.add(stale);
    return () -> open.remove(stale);
  }

  void reconnected() {
    reconnects.increment();
  }
}
