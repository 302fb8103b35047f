package dev.swarm.cli.daemon.metrics;

import dev.swarm.manager.metrics.RestartCounts.Counts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Exports the restarts and memory kills of the services that exist. Thread-safe. */
final class RestartMeters {
  private final MeterRegistry registry;
  private final Map<String, List<Meter>> meters = new HashMap<>();
  private volatile Map<String, Counts> latest = Map.of();

  RestartMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Sets the counters, and removes those of all other services. */
  synchronized void update(Map<String, Counts> services) {
    latest = services;
    meters.forEach((name, old) -> {
      if (!services.containsKey(name)) {
        old.forEach(registry::remove);
      }
    });
    meters.keySet().retainAll(services.keySet());
    services.keySet().forEach(name -> meters.computeIfAbsent(name, this::register));
  }

  private List<Meter> register(String service) {
    return List.of(
        counter(service, "restarts", "Tasks that the restart policy created", Counts::restarts),
        counter(service, "oom.kills", "Tasks that failed after an OOM kill", Counts::oomKills));
  }

  private Meter counter(
      String service, String name, String description, ToLongFunction<Counts> value) {
    return FunctionCounter.builder("swarm.service." + name, this, self -> self.read(service, value))
        .description(description + " while this manager was the leader")
        .tag("service", service)
        .register(registry);
  }

  private double read(String service, ToLongFunction<Counts> value) {
    Counts counts = latest.get(service);
    return counts == null ? 0 : (double) value.applyAsLong(counts);
  }
}
