package dev.swarm.cli.daemon.metrics;

import dev.swarm.worker.api.ProxyRequests;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Counts and times the requests to this node's proxy, by domain. Thread-safe. */
final class DomainMeters implements ProxyRequests {
  /** A swarm has at most this many domains at a time, but previews come and go. */
  static final int DOMAINS_MAX = 500;

  static final Duration IDLE_MAX = Duration.ofDays(1);

  private static final int SWITCHING_PROTOCOLS = 101;
  private static final int STATUS_CLASSES = 5;
  private static final Duration[] BUCKETS =
      IntStream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final MeterRegistry registry;

  /** The domain with the oldest last request comes first. */
  private final SequencedMap<String, Meters> domains = new LinkedHashMap<>();

  private record Meters(List<Counter> byStatusClass, Timer duration, long usedNanos) {}

  DomainMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public synchronized void finished(String domain, int status, long nanos) {
    Meters known = domains.get(domain);
    Meters meters = known == null ? register(domain) : known;
    domains.putLast(domain, new Meters(meters.byStatusClass(), meters.duration(), now()));
    meters.byStatusClass().get(Math.clamp(status / 100, 1, STATUS_CLASSES) - 1).increment();
    // A WebSocket's lifetime is no latency.
    if (status != SWITCHING_PROTOCOLS) {
      meters.duration().record(nanos, TimeUnit.NANOSECONDS);
    }
    if (domains.size() > DOMAINS_MAX) {
      removeOldest();
    }
  }

  /** All classes start at zero, because Prometheus sees no increase in a series' first sample. */
  private Meters register(String domain) {
    List<Counter> counters =
        IntStream.rangeClosed(1, STATUS_CLASSES)
            .mapToObj(digit ->
                Counter.builder("swarm.proxy.requests")
                    .description("Requests that this node's proxy has answered")
                    .tags("domain", domain, "code", digit + "xx")
                    .register(registry))
            .toList();
    Timer duration =
        Timer.builder("swarm.proxy.request.duration")
            .description("Time until this node's proxy has sent the whole response")
            .tag("domain", domain)
            .serviceLevelObjectives(BUCKETS)
            .register(registry);
    return new Meters(counters, duration, now());
  }

  /** Removes the series of the domains that have long had no request. */
  synchronized void removeIdle() {
    while (!domains.isEmpty()
        && now() - domains.firstEntry().getValue().usedNanos() > IDLE_MAX.toNanos()) {
      removeOldest();
    }
  }

  private void removeOldest() {
    Meters oldest = domains.pollFirstEntry().getValue();
    oldest.byStatusClass().forEach(registry::remove);
    registry.remove(oldest.duration());
  }

  private long now() {
    return registry.config().clock().monotonicTime();
  }
}
