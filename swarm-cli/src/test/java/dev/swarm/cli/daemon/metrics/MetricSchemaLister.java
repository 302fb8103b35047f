package dev.swarm.cli.daemon.metrics;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/** Lists the names, types and labels of the daemon's own metrics, one fact per line. */
public final class MetricSchemaLister {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (swarm_\\S+ \\S+)$");
  private static final Pattern SERIES = Pattern.compile("(?m)^(swarm_\\w+)\\{(.*)}");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");

  private MetricSchemaLister() {}

  public static SortedSet<String> current() {
    String scraped = scrapeAll();
    SortedSet<String> lines = new TreeSet<>();
    TYPE.matcher(scraped).results().forEach(type -> lines.add(type.group(1)));
    for (var series : SERIES.matcher(scraped).results().toList()) {
      // Histogram buckets may change; other label values appear in queries and alert rules.
      LABEL
          .matcher(series.group(2))
          .results()
          .map(label -> label.group(1).equals("le") ? "le" : label.group())
          .forEach(label -> lines.add(series.group(1) + "{" + label + "}"));
    }
    return lines;
  }

  /** Also triggers the metrics that are registered on first use. */
  private static String scrapeAll() {
    try (NodeMetrics metrics = new NodeMetrics()) {
      metrics.watch(() -> new NodeMetrics.NodeMembership("cluster", "node", Optional.empty()));
      metrics.pulls().pulled(true, 1);
      metrics.pulls().pulled(false, 1);
      metrics
          .requests()
          .log(
              stub(
                  Request.class, Map.of("getMethod", "GET", "getBeginNanoTime", System.nanoTime())),
              stub(Response.class, Map.of("getStatus", 200)));
      return metrics.scrape();
    }
  }

  private static <T> T stub(Class<T> type, Map<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.get(method.getName())));
  }
}
