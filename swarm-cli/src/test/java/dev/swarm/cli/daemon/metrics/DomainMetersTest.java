package dev.swarm.cli.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

class DomainMetersTest {
  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
  private final DomainMeters meters = new DomainMeters(registry);

  private double requests(String code) {
    return registry.get("swarm.proxy.requests").tag("code", code).counter().count();
  }

  @Test
  void requestsAreCountedByStatusClassAndAWebSocketHasNoLatency() {
    for (int status : new int[] {200, 204, 502, 999, 101}) {
      meters.finished("a.test", status, 20_000_000);
    }

    assertEquals(2, requests("2xx"));
    assertEquals(0, requests("4xx"));
    assertEquals(2, requests("5xx"));
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    DomainMeters exported = new DomainMeters(prometheus);
    exported.finished("a.test", 200, 20_000_000);
    exported.finished("a.test", 101, 20_000_000);
    String bucket = "swarm_proxy_request_duration_seconds_bucket{domain=\"a.test\",le=\"0.025\"} 1";
    assertTrue(prometheus.scrape().contains(bucket), prometheus::scrape);
  }

  @Test
  void seriesOfFormerDomainsAreRemoved() {
    for (int i = 0; i < 2 * DomainMeters.DOMAINS_MAX; i++) {
      meters.finished("pr-%d.test".formatted(i), 200, 1);
      meters.finished("shop.test", 200, 1);
    }
    assertEquals(
        DomainMeters.DOMAINS_MAX, registry.get("swarm.proxy.request.duration").timers().size());
    assertEquals(
        List.of(),
        List.copyOf(registry.find("swarm.proxy.requests").tag("domain", "pr-0.test").meters()));

    clock.add(DomainMeters.IDLE_MAX.plusSeconds(1));
    meters.finished("shop.test", 200, 1);
    meters.removeIdle();

    assertTrue(
        registry.getMeters().stream()
            .allMatch(meter -> "shop.test".equals(meter.getId().getTag("domain"))));
    assertEquals(2 * DomainMeters.DOMAINS_MAX + 1, requests("2xx"));
  }
}
