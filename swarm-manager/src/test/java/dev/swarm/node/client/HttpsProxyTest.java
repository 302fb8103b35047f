package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.ProxySettings;
import dev.swarm.worker.api.InvalidRequestException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HttpsProxyTest {
  private static final ProxySettings SETTINGS =
      ProxySettings.newBuilder()
          .setAcmeDirectory("https://127.0.0.1:1/")
          .setEmail("ops@example.com")
          .build();

  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

  @AutoClose
  private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine(output));

  private final HttpsProxy proxy = cluster.client().proxy();
  private final Services services = cluster.client().services();

  private static ServiceBuilder site(String name) {
    return container(name, "nginx")
        .replicas(0)
        .network("net")
        .domain(name + ".localhost:80", name + ".localhost/api:80");
  }

  @Test
  void updateChangesOnlyTheGivenSettings() {
    ProxySettings change = ProxySettings.newBuilder().setHealthPath("/up").build();
    assertThrows(InvalidRequestException.class, () -> proxy.update(change));
    ProxySettings before = proxy.enable(SETTINGS).getSettings();
    assertEquals(before.toBuilder().mergeFrom(change).build(), proxy.update(change).getSettings());
    assertEquals(
        before, proxy.update(ProxySettings.getDefaultInstance(), "health_path").getSettings());
    assertThrows(InvalidRequestException.class, () -> proxy.update(change, "unknown"));
    assertEquals(before, proxy.status().getSettings());
  }

  @Test
  void leaderValidatesRouteOptions() {
    cluster.client().networks().create(overlay("net"));
    services.create(
        site("shop")
            .routeOption("compress", "true")
            .routeOption("shop.localhost/api", "strip-prefix", "true"));
    assertThrows(
        InvalidRequestException.class,
        () -> services.create(site("blog").routeOption("compress", "maybe")));
    assertThrows(
        InvalidRequestException.class,
        () -> services.create(site("blog").routeOption("other.localhost", "compress", "true")));
  }

  @Test
  void accessLogHasOnlyTheServicesRequests() {
    // With a domain, the leader would connect to it and order a certificate.
    String shop =
        services
            .create(container("shop", "nginx").replicas(0).routeOption("access-log", "true"))
            .id();
    String blog = services.create(container("blog", "nginx").replicas(0)).id();
    proxy.enable(SETTINGS);
    cluster.advance(Duration.ofSeconds(30));
    services.rollout(proxy.status().getServiceId()).awaitRunning(Duration.ofSeconds(5));
    output.addAll(List.of("starting", request(blog), request(shop)));
    try (Feed<LogLine> lines = services.logs("shop", LogQuery.all().accessLog().follow())) {
      assertEquals(request(shop), lines.poll(TIMEOUT).orElseThrow().text().strip());
    }
    assertThrows(
        InvalidRequestException.class,
        () -> {
          try (Feed<LogLine> lines = services.logs("blog", LogQuery.all().accessLog())) {
            var _ = lines.poll(TIMEOUT);
          }
        });
  }

  private static String request(String service) {
    return "{\"ts\":\"now\",\"logger\":\"http.log.access.service.%s\"}".formatted(service);
  }
}
