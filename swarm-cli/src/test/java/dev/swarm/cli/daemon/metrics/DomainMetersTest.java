package dev.swarm.cli.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.junit.jupiter.api.Test;

class DomainMetersTest {
  private final MockClock clock = new MockClock();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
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
    String bucket = "swarm_proxy_request_duration_seconds_bucket{domain=\"a.test\",le=\"0.025\"} 4";
    assertTrue(registry.scrape().contains(bucket), registry::scrape);
  }

  @Test
  void seriesOfFormerDomainsAreRemoved() {
    for (int i = 0; i < 2 * DomainMeters.DOMAINS_MAX; i++) {
      meters.finished("pr-%d.test".formatted(i), 200, 1);
      meters.finished("shop.test", 200, 1);
    }
    assertEquals(
        DomainMeters.DOMAINS_MAX, registry.get("swarm.proxy.request.duration").timers().size());
    assertFalse(registry.scrape().contains("pr-0.test"));

    clock.add(DomainMeters.IDLE_MAX.plusSeconds(1));
    meters.finished("shop.test", 200, 1);
    meters.removeIdle();

    assertFalse(registry.scrape().contains("pr-"));
    assertEquals(2 * DomainMeters.DOMAINS_MAX + 1, requests("2xx"));
  }
}
