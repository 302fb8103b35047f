package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the tables of {@code swarm stats}, followed by the nodes that gave no data. */
public final class StatsFormatter {
  private static final String NONE = "-";
  private static final String NO_DATA = "no data";
  private static final double NANO_CPUS_PER_CPU = 1e9;

  private StatsFormatter() {}

  public static String render(JsonNode report) {
    StringBuilder text = new StringBuilder();
    text.append(line(header("SERVICE", "LIMIT"), List.of()));
    report
        .path("Services")
        .forEach(service -> text.append(line(totals(service, "Limit"), List.of())));
    text.append('\n').append(line(header("NODE", "TOTAL"), List.of("HOST USED", "HOST AVAILABLE")));
    report
        .path("Nodes")
        .forEach(node ->
            text.append(line(totals(node, "Capacity"), hostMemory(node.path("HostMemory")))));
    if (!report.path("Tasks").isEmpty()) {
      text.append('\n').append(tasks(report));
    }
    return ColumnAligner.align(text.toString()) + gaps(report.path("Nodes"));
  }

  private static List<String> header(String kind, String maximum) {
    return List.of(
        kind, "TASKS", "CPUS USED", "RESERVED", maximum, "MEMORY USED", "RESERVED", maximum);
  }

  private static List<String> totals(JsonNode row, String maximum) {
    JsonNode usage = row.path("Usage");
    int tasks = row.path("Tasks").asInt();
    int sampled = row.path("SampledTasks").asInt();
    return List.of(
        row.path("Name").asText(),
        sampled == tasks ? Integer.toString(tasks) : tasks + " (" + sampled + " measured)",
        usedCpus(usage),
        cpusIfSet(row.path("Reserved")),
        cpusIfSet(row.path(maximum)),
        usedMemory(usage),
        memoryIfSet(row.path("Reserved")),
        memoryIfSet(row.path(maximum)));
  }

  private static List<String> hostMemory(JsonNode memory) {
    if (memory.isMissingNode()) {
      return List.of(NO_DATA, NO_DATA);
    }
    long available = memory.path("AvailableBytes").asLong();
    return List.of(
        HumanReadableUnitFormatter.bytes(memory.path("TotalBytes").asLong() - available),
        HumanReadableUnitFormatter.bytes(available));
  }

  private static String tasks(JsonNode report) {
    Map<String, String> nodes = new HashMap<>();
    report
        .path("Nodes")
        .forEach(node -> nodes.put(node.path("ID").asText(), node.path("Name").asText()));
    StringBuilder text = new StringBuilder("TASK\tNODE\tCPUS USED\tMEMORY USED\n");
    for (JsonNode task : report.path("Tasks")) {
      text.append(
          line(
              task.path("Name").asText(),
              nodes.getOrDefault(task.path("NodeID").asText(), ""),
              usedCpus(task.path("Usage")),
              usedMemory(task.path("Usage"))));
    }
    return text.toString();
  }

  /** Groups the nodes by reason, because a cluster may have hundreds with the same one. */
  private static String gaps(JsonNode nodes) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    for (JsonNode node : nodes) {
      String reason = node.path("Message").asText();
      if (!reason.isEmpty()) {
        byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(node.path("Name").asText());
      }
    }
    StringBuilder text = new StringBuilder(byReason.isEmpty() ? "" : "\n");
    byReason.forEach((reason, names) ->
        text.append(Printable.of("Missing data from " + String.join(", ", names) + ": " + reason))
            .append('\n'));
    return text.toString();
  }

  private static String line(List<String> first, List<String> last) {
    return line(Stream.concat(first.stream(), last.stream()).toArray(String[]::new));
  }

  private static String line(String... cells) {
    return String.join("\t", List.of(cells).stream().map(Printable::of).toList()) + "\n";
  }

  private static String usedCpus(JsonNode usage) {
    return usage.isMissingNode() ? NO_DATA : cpus(usage);
  }

  private static String usedMemory(JsonNode usage) {
    return usage.isMissingNode() ? NO_DATA : memory(usage);
  }

  private static String cpusIfSet(JsonNode amount) {
    return amount.path("NanoCPUs").asLong() == 0 ? NONE : cpus(amount);
  }

  private static String memoryIfSet(JsonNode amount) {
    return amount.path("MemoryBytes").asLong() == 0 ? NONE : memory(amount);
  }

  private static String cpus(JsonNode amount) {
    return String.format(Locale.ROOT, "%.2f", amount.path("NanoCPUs").asLong() / NANO_CPUS_PER_CPU);
  }

  private static String memory(JsonNode amount) {
    return HumanReadableUnitFormatter.bytes(amount.path("MemoryBytes").asLong());
  }
}
