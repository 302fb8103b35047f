package dev.swarm.cli.e2e.cost;

import dev.swarm.cli.e2e.cost.CostTable.Row;
import dev.swarm.cli.e2e.cost.Meter.Cost;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Collects the measurements, and formats them as a table. Thread-safe. */
final class CostReport {
  private static final double READ_CLIENT_RATIO = 1.5;
  private static final double NOISE_MILLIS = 1;

  private record Cell(String command, Caller caller, Product product, int size) {}

  private record Line(double growth, String text) {}

  private final List<Integer> sizes;
  private final Map<Cell, Cost> costs = new ConcurrentHashMap<>();

  CostReport(List<Integer> sizes) {
    this.sizes = sizes;
  }

  void add(Row row, Caller caller, Site site, Cost cost) {
    costs.merge(new Cell(row.command(), caller, site.product(), site.size()), cost, Cost::lowest);
  }

  /** Returns a Markdown table of CPU times in milliseconds, with the largest growth first. */
  String table(List<Row> rows) {
    List<Line> lines = new ArrayList<>();
    for (Row row : rows) {
      for (Caller caller : Caller.values()) {
        line(row.command(), caller).ifPresent(lines::add);
      }
    }
    lines.sort(Comparator.comparingDouble(Line::growth).reversed());
    String header =
        """
        | Command | Caller | Daemons at %1$s | Growth | Client | Docker's daemons | Docker's client |
        |---|---|---|---|---|---|---|
        """
            .formatted(sizes.stream().map(String::valueOf).collect(Collectors.joining(" / ")));
    return lines.stream().map(Line::text).collect(Collectors.joining("", header, ""));
  }

  private Optional<Line> line(String command, Caller caller) {
    List<Cost> swarm = series(command, caller, Product.SWARM);
    if (swarm.size() < sizes.size()) {
      return Optional.empty();
    }
    List<Cost> docker = series(command, caller, Product.DOCKER);
    double growth = swarm.getLast().daemons() / Math.max(NOISE_MILLIS, swarm.getFirst().daemons());
    String text =
        String.join(
            " | ",
            "| " + command,
            caller.label(),
            join(swarm, Cost::daemons),
            format(growth),
            caller == Caller.API ? "" : join(swarm, Cost::client),
            join(docker, Cost::daemons),
            caller == Caller.API ? "" : join(docker, Cost::client));
    return Optional.of(new Line(growth, text + " |\n"));
  }

  /** Compares each client that lists or inspects with {@code node ls}, in the smallest swarm. */
  void compareReadingClients(List<Row> rows, ScenarioLog log) {
    List<Cost> base = series("node ls", Caller.CLI, Product.SWARM);
    for (Row row : rows) {
      List<Cost> own = series(row.command(), Caller.CLI, Product.SWARM);
      if (row.listsOrInspects() && !own.isEmpty() && !base.isEmpty()) {
        log.atMost(
            "the client's CPU time for " + row.command() + " against node ls",
            own.getFirst().client() / base.getFirst().client(),
            READ_CLIENT_RATIO);
      }
    }
  }

  private List<Cost> series(String command, Caller caller, Product product) {
    return sizes.stream()
        .flatMap(size ->
            Optional.ofNullable(costs.get(new Cell(command, caller, product, size))).stream())
        .toList();
  }

  private static String join(List<Cost> series, ToDoubleFunction<Cost> value) {
    return series.stream()
        .map(cost -> format(value.applyAsDouble(cost)))
        .collect(Collectors.joining(" / "));
  }

  private static String format(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%.0f", value);
  }
}
