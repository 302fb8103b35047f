package dev.swarm.cli.daemon.metrics;

import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.manager.Manager;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.micrometer.ClusterGauges;
import dev.swarm.manager.micrometer.MicrometerMeasures;
import dev.swarm.manager.micrometer.ServiceGauges;
import dev.swarm.v1.HostMemory;
import dev.swarm.worker.agent.stats.HostMemoryReader;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.api.ProxyRequests;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.NanoTime;
import org.jspecify.annotations.Nullable;

/**
 * The Prometheus metrics of one daemon. They survive the node's promotion or demotion. Thread-safe.
 */
public final class NodeMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collector = new JvmGcMetrics();
  private final Measures manager;
  private final MultiGauge info;
  private final Optional<ServiceGauges> services;
  private final RestartMeters restarts = new RestartMeters(registry);
  private final DomainMeters domains = new DomainMeters(registry);
  private volatile Supplier<NodeMembership> membership = () -> NodeMembership.NONE;

  /**
   * A node's current swarm membership.
   *
   * @param swarm the cluster ID; empty outside a swarm
   * @param node the node ID; empty outside a swarm
   * @param manager the local manager, if it is running
   */
  public record NodeMembership(String swarm, String node, Optional<Manager> manager) {
    public static final NodeMembership NONE = new NodeMembership("", "", Optional.empty());
  }

  /** Creates metrics without the per-service gauges. */
  public NodeMetrics() {
    this(false);
  }

  /** Creates metrics, with those of each service and domain if {@code serviceNames} is true. */
  public NodeMetrics(boolean serviceNames) {
    registry.config().namingConvention(new DockerNamingConvention());
    services = serviceNames ? Optional.of(new ServiceGauges(registry)) : Optional.empty();
    for (var binder :
        List.of(
            new ClassLoaderMetrics(),
            new JvmMemoryMetrics(),
            collector,
            new JvmThreadMetrics(),
            new ProcessorMetrics(),
            new UptimeMetrics(),
            new FileDescriptorMetrics(),
            new ClusterGauges(() -> membership.get().manager()))) {
      binder.bindTo(registry);
    }
    manager = new MicrometerMeasures(registry);
    Gauge.builder("swarm.node.manager", () -> membership.get().manager().isPresent() ? 1 : 0)
        .description("Whether this node is a manager or not")
        .register(registry);
    hostMemory("size", "The memory of this node's host", HostMemory::getTotalBytes);
    hostMemory(
        "available",
        "The memory that programs on this node's host can still get without swapping",
        HostMemory::getAvailableBytes);
    info =
        MultiGauge.builder("swarm.node.info")
            .description("Information related to the swarm")
            .register(registry);
  }

  private void hostMemory(String name, String description, Function<HostMemory, Number> bytes) {
    Gauge.builder(
            "swarm.node.memory." + name + ".bytes",
            () -> HostMemoryReader.LOCAL.read().map(bytes).orElse(Double.NaN))
        .description(description)
        .register(registry);
  }

  /**
   * Keeps the {@code _total} suffix of gauge names, as Docker Engine does. Micrometer strips it.
   */
  private static final class DockerNamingConvention extends PrometheusNamingConvention {
    @Override
    public String name(String name, Meter.Type type, @Nullable String unit) {
      return type == Meter.Type.GAUGE && name.endsWith(".total")
          ? name.replace('.', '_')
          : super.name(name, type, unit);
    }
  }

  public void watch(Supplier<NodeMembership> node) {
    membership = node;
  }

  public Measures manager() {
    return manager;
  }

  public ImagePulls pulls() {
    return (succeeded, nanos) ->
        Timer.builder("swarm.image.pulls")
            .description("Duration of image pulls for tasks")
            .tag("outcome", succeeded ? "success" : "failure")
            .register(registry)
            .record(nanos, TimeUnit.NANOSECONDS);
  }

  public ProxyRequests proxy() {
    return services.isPresent() ? domains : ProxyRequests.UNWATCHED;
  }

  /** Returns a request log that records the duration of Engine API requests. */
  public RequestLog requests() {
    return this::recordRequest;
  }

  // Labels by route pattern, because paths contain an unlimited number of object names.
  private void recordRequest(Request request, Response response) {
    String route =
        request.getAttribute(Route.REQUEST_ATTRIBUTE) instanceof Route known
            ? known.path()
            : "engine";
    Timer.builder("swarm.api.requests")
        .description("Duration of Engine API requests, until the response is complete")
        .tags(
            Tags.of(
                "method", HttpMethodLabelMapper.known(request.getMethod()),
                "route", route,
                "status", String.valueOf(response.getStatus())))
        .register(registry)
        .record(NanoTime.since(request.getBeginNanoTime()), TimeUnit.NANOSECONDS);
  }

  /** Returns all metrics in the Prometheus text format. */
  String scrape() {
    NodeMembership now = membership.get();
    info.register(
        now.node().isEmpty()
            ? List.of()
            : List.of(
                MultiGauge.Row.of(Tags.of("swarm_id", now.swarm(), "node_id", now.node()), 1)),
        true);
    Optional<HealthCheckResult> health = now.manager().flatMap(Manager::monitoredHealth);
    services.ifPresent(gauges -> {
      gauges.update(health.map(found -> found.facts().services()).orElse(List.of()));
      gauges.updateProblems(health.map(found -> found.diagnosis().problems()).orElse(List.of()));
      restarts.update(now.manager().map(Manager::restartCounts).orElse(Map.of()));
      domains.removeIdle();
    });
    return registry.scrape();
  }

  @Override
  public void close() {
    collector.close();
    registry.close();
  }
}
