package dev.swarm.cli.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.manager.metrics.RestartCounts;
import dev.swarm.manager.micrometer.ServiceGauges;
import dev.swarm.v1.Problem;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeMetricsTest {
  /** The metrics that dashboards for Docker Engine query. */
  private static final String DOCKER_METRICS =
      """
      swarm_dispatcher_scheduling_delay_seconds histogram
      swarm_manager_configs_total gauge
      swarm_manager_leader gauge
      swarm_manager_networks_total gauge
      swarm_manager_nodes gauge
      swarm_manager_secrets_total gauge
      swarm_manager_services_total gauge
      swarm_manager_tasks_total gauge
      swarm_node_info gauge
      swarm_node_manager gauge
      swarm_raft_snapshot_latency_seconds histogram
      swarm_raft_transaction_latency_seconds histogram
      swarm_store_read_tx_latency_seconds histogram
      swarm_store_write_tx_latency_seconds histogram
      """;

  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+ \\S+)$");
  private static final Pattern SERIES = Pattern.compile("(?m)^([a-z_]+)(?:\\{|\\s)");
  private static final Pattern NAMED = Pattern.compile("\\b(?:swarm|jvm)_[a-z_]+");

  private static NodeMetrics metrics() {
    NodeMetrics metrics = new NodeMetrics();
    metrics.watch(() -> new NodeMetrics.NodeMembership("c1", "n1", Optional.empty()));
    metrics.pulls().pulled(true, 5);
    return metrics;
  }

  private static Set<String> found(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(match -> match.groupCount() > 0 ? match.group(1) : match.group())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void dockerEngineMetricNamesAndTypesAreExported() {
    try (NodeMetrics metrics = metrics()) {
      String scraped = metrics.scrape();
      Set<String> missing = new TreeSet<>(DOCKER_METRICS.lines().toList());
      missing.removeAll(found(TYPE, scraped));
      assertEquals(Set.of(), missing);
      assertTrue(scraped.contains("swarm_node_info{node_id=\"n1\",swarm_id=\"c1\"} 1"), scraped);
      assertTrue(scraped.contains("swarm_manager_nodes{state=\"ready\"} 0.0"), scraped);
    }
  }

  private static String scrapeProblem() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new ServiceGauges(registry).updateProblems(List.of(Problem.getDefaultInstance()));
    return registry.scrape();
  }

  private static String scrapeServices(ServiceHealth... updates) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ServiceGauges gauges = new ServiceGauges(registry);
    for (ServiceHealth service : updates) {
      gauges.update(List.of(service));
    }
    return registry.scrape();
  }

  private static String scrapeCounters(String... services) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RestartMeters restarts = new RestartMeters(registry);
    for (String service : services) {
      restarts.update(Map.of(service, new RestartCounts.Counts(4, 1)));
    }
    new DomainMeters(registry).finished("a.test", 200, 1);
    String scraped = registry.scrape();
    restarts.update(Map.of()); // A counter refers to its source only weakly.
    return scraped;
  }

  @Test
  void restartsAreExportedOnlyForExistingServices() {
    assertEquals(
        List.of(
            "swarm_service_oom_kills_total{service=\"web\"} 1.0",
            "swarm_service_restarts_total{service=\"web\"} 4.0"),
        scrapeCounters("old", "web")
            .lines()
            .filter(line -> line.startsWith("swarm_service"))
            .toList());
  }

  @Test
  void domainsAreExportedOnlyWithServiceNames() {
    for (boolean names : List.of(false, true)) {
      try (NodeMetrics metrics = new NodeMetrics(names)) {
        metrics.proxy().finished("a.test", 200, 1);
        assertEquals(names, metrics.scrape().contains("a.test"));
      }
    }
  }

  private static ServiceHealth service(String name, int running) {
    return new ServiceHealth(
        name,
        3,
        running,
        3 - running,
        0,
        "",
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  @Test
  void perServiceGaugesShowOnlyTheLatestUpdate() {
    String scraped = scrapeServices(service("old", 3), service("web", 3), service("web", 1));
    assertEquals(
        List.of(
            "swarm_service_below_replicas{service=\"web\"} 1.0",
            "swarm_service_crash_looping{service=\"web\"} 0.0",
            "swarm_service_run_failed{service=\"web\"} 0.0",
            "swarm_service_run_missed{service=\"web\"} 0.0",
            "swarm_service_tasks_desired{service=\"web\"} 3.0",
            "swarm_service_tasks_running{service=\"web\"} 1.0",
            "swarm_service_update_paused{service=\"web\"} 0.0"),
        scraped.lines().filter(line -> !line.startsWith("#")).sorted().toList());
  }

  private static Path docs() {
    Path base = Path.of("").toAbsolutePath();
    Path root = Files.isDirectory(base.resolve("docs")) ? base : base.resolve("..").normalize();
    return root.resolve("docs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"metrics/alerts.yml", "metrics/dashboard.json", "operations/metrics.md"})
  void metricsNamedInTheDocsExist(String file) throws IOException {
    try (NodeMetrics metrics = metrics()) {
      // Only an application has reconcilers and watches.
      metrics.manager().reconciled("service", 1, false);
      metrics.manager().watchReconnected("service");
      Set<String> there =
          found(SERIES, metrics.scrape() + scrapeServices(service("web", 3)) + scrapeProblem());
      there.addAll(found(SERIES, scrapeCounters("web")));
      // This metric is registered only after the first request.
      there.add("swarm_api_requests_seconds_count");
      Set<String> missing = found(NAMED, Files.readString(docs().resolve(file)));
      assertTrue(missing.size() > 5, missing::toString);
      missing.removeIf(name ->
          there.contains(name)
              || there.contains(name + "_count")
              || there.contains(name + "_bucket"));
      assertEquals(Set.of(), missing);
    }
  }

  @Test
  void metricsServerReturns404ForOtherPathsAnd405ForPost() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (NodeMetrics metrics = metrics();
        MetricsServer server = MetricsServer.start(any, metrics);
        HttpClient client = HttpClient.newHttpClient()) {
      List<Integer> codes =
          List.of(
              code(client, server, "GET", "/metrics"),
              code(client, server, "GET", "/metrics?x=y"),
              code(client, server, "POST", "/metrics"),
              code(client, server, "GET", "/"),
              code(client, server, "GET", "/metrics/../info"),
              code(client, server, "GET", "/info"));
      assertEquals(List.of(200, 200, 405, 404, 404, 404), codes);
    }
  }

  private static int code(HttpClient client, MetricsServer server, String method, String path)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }
}
