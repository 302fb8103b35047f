package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.Schedule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm service ls}. */
public final class ServiceTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}";

  private ServiceTableFormatter() {}

  /**
   * Formats one row per service.
   *
   * @param services the services, including their {@code ServiceStatus}
   * @param format the {@code --format} value; empty for the default table
   */
  public static String render(Iterable<JsonNode> services, StateColumn states, String format) {
    Map<String, String> heads = new LinkedHashMap<>();
    for (String field : List.of("ID", "Name", "Mode", "Replicas", "Image", "Ports")) {
      heads.put(field, field.toUpperCase(java.util.Locale.ROOT));
    }
    List<JsonNode> sorted = new ArrayList<>();
    services.forEach(sorted::add);
    sorted.sort((a, b) -> NaturalOrderComparator.NATURAL.compare(name(a), name(b)));
    List<JsonNode> rows = new ArrayList<>(sorted.size());
    sorted.forEach(service -> rows.add(row(service, states)));
    return states.formatter(DEFAULT_FORMAT, heads).render(format, rows);
  }

  private static String name(JsonNode service) {
    return service.path("Spec").path("Name").asText();
  }

  private static JsonNode row(JsonNode service, StateColumn states) {
    JsonNode spec = service.path("Spec");
    return states.row(
        service.path("ID").asText(),
        Map.of(
            "ID", TableValueFormatter.shortId(service.path("ID").asText()),
            "Name", name(service),
            "Mode", mode(spec.path("Mode")),
            "Replicas", replicas(spec, service.path("ServiceStatus")) + canaries(service),
            "Image", TableValueFormatter.image(spec.path("TaskTemplate"), true),
            "Ports", PortFormatter.ofService(service.path("Endpoint").path("Ports"))));
  }

  private static String canaries(JsonNode service) {
    int count = service.path("UpdateStatus").path("Canary").path("Slots").size();
    return count == 0 ? "" : " (" + count + (count == 1 ? " canary)" : " canaries)");
  }

  static String mode(JsonNode mode) {
    if (mode.has("Global")) {
      return "global";
    }
    if (mode.has("ReplicatedJob")) {
      return "replicated job";
    }
    if (mode.has("GlobalJob")) {
      return "global job";
    }
    return mode.has("Replicated") ? "replicated" : "";
  }

  private static String replicas(JsonNode spec, JsonNode status) {
    long desired = status.path("DesiredTasks").asLong();
    long completed = status.path("CompletedTasks").asLong();
    String counts = status.path("RunningTasks").asLong() + "/" + desired;
    JsonNode mode = spec.path("Mode");
    JsonNode labels = spec.path("Labels");
    if (desired == 0 && labels.has(Schedule.LABEL)) {
      boolean suspended = labels.path(Schedule.SUSPENDED_LABEL).asText().equals("true");
      return counts + (suspended ? " (suspended)" : " (scheduled)");
    }
    if (mode.has("ReplicatedJob")) {
      long total = mode.path("ReplicatedJob").path("TotalCompletions").asLong();
      return counts + " (" + completed + "/" + total + " completed)";
    }
    if (mode.has("GlobalJob")) {
      return counts + " (" + completed + "/" + (desired + completed) + " completed)";
    }
    long perNode = spec.path("TaskTemplate").path("Placement").path("MaxReplicas").asLong();
    return mode.has("Replicated") && perNode > 0
        ? counts + " (max " + perNode + " per node)"
        : counts;
  }
}
