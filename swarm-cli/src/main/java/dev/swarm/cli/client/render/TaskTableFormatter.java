package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.MemoryKill;
import dev.swarm.core.model.WireMarker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Formats the output of {@code service ps}, {@code node ps}, {@code stack ps} and {@code task ls}.
 */
public final class TaskTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.CurrentState}}"
          + "\t{{.Error}}\t{{.Ports}}";

  private static final int ERROR_WIDTH_MAX = 30;
  private static final String HISTORY = " \\_ ";
  private static final Set<String> SHUTDOWN_STATES = Set.of("shutdown", "remove");

  /**
   * Display options for a task list.
   *
   * @param format the {@code --format} value; empty for the default table
   * @param full whether to show untruncated IDs, images and errors
   * @param serviceName maps a service ID to the name to show
   * @param nodeName maps a node ID to the name to show
   */
  public record Options(
      String format,
      boolean full,
      Function<String, String> serviceName,
      Function<String, String> nodeName,
      Instant now) {}

  private record NamedTask(JsonNode task, String name, Instant created) {}

  private final Options options;

  /** Adds to the columns of a task's row. */
  private final BiConsumer<JsonNode, Map<String, String>> completion;

  private TaskTableFormatter(
      Options options, BiConsumer<JsonNode, Map<String, String>> completion) {
    this.completion = completion;
    this.options = options;
  }

  /**
   * Formats tasks sorted by name. A slot's newest task comes first; tables indent the older ones.
   */
  public static String render(Iterable<JsonNode> tasks, Options options) {
    return new ListFormatter(DEFAULT_FORMAT, heads())
        .render(options.format(), new TaskTableFormatter(options, (_, _) -> {}).rows(tasks));
  }

  /**
   * Like {@link #render}, for {@code compose ps}. A running task also shows its service's ports and
   * its health.
   *
   * @param health by task ID
   */
  public static String renderProject(
      Iterable<JsonNode> tasks,
      Options options,
      List<JsonNode> services,
      Map<String, String> health) {
    Map<String, String> ports = new HashMap<>();
    services.forEach(service ->
        ports.put(
            service.path("ID").asText(), PortFormatter.ofService(service.at("/Endpoint/Ports"))));
    Map<String, String> heads = heads();
    heads.put("Health", "HEALTH");
    BiConsumer<JsonNode, Map<String, String>> completion =
        (task, row) -> {
          row.put("Health", health.getOrDefault(task.path("ID").asText(), ""));
          if (task.at("/Status/State").asText().equals("running")) {
            row.merge(
                "Ports",
                ports.getOrDefault(task.path("ServiceID").asText(), ""),
                (own, shared) ->
                    own.isEmpty() || shared.isEmpty() ? own + shared : own + ", " + shared);
          }
        };
    return new ListFormatter(DEFAULT_FORMAT + "\t{{.Health}}", heads)
        .render(options.format(), new TaskTableFormatter(options, completion).rows(tasks));
  }

  private static Map<String, String> heads() {
    Map<String, String> heads = new LinkedHashMap<>();
    for (String field : List.of("ID", "Name", "Image", "Node", "Error", "Ports")) {
      heads.put(field, field.toUpperCase(Locale.ROOT));
    }
    heads.put("DesiredState", "DESIRED STATE");
    heads.put("CurrentState", "CURRENT STATE");
    return heads;
  }

  private List<JsonNode> rows(Iterable<JsonNode> tasks) {
    List<NamedTask> named = new ArrayList<>();
    tasks.forEach(task ->
        named.add(
            new NamedTask(task, name(task), TableValueFormatter.time(task.path("CreatedAt")))));
    named.sort(TaskTableFormatter::byNameThenNewest);
    boolean table = options.format().isEmpty() || options.format().startsWith(ListFormatter.TABLE);
    List<JsonNode> rows = new ArrayList<>(named.size());
    String previous = "";
    for (NamedTask entry : named) {
      boolean history = table && entry.name().equals(previous);
      boolean canary =
          options.format().isEmpty()
              && WireMarker.CANARY.isIn(entry.task().path("Reason").asText());
      rows.add(
          row(entry.task(), (history ? HISTORY : "") + entry.name() + (canary ? " (canary)" : "")));
      previous = entry.name();
    }
    return rows;
  }

  private static int byNameThenNewest(NamedTask a, NamedTask b) {
    int names = NaturalOrderComparator.NATURAL.compare(a.name(), b.name());
    return names != 0 ? names : b.created().compareTo(a.created());
  }

  private String name(JsonNode task) {
    String service = options.serviceName().apply(task.path("ServiceID").asText());
    long slot = task.path("Slot").asLong();
    return service + "." + (slot != 0 ? Long.toString(slot) : task.path("NodeID").asText());
  }

  private JsonNode row(JsonNode task, String name) {
    JsonNode status = task.path("Status");
    String id = task.path("ID").asText();
    String since =
        TableValueFormatter.ago(TableValueFormatter.time(status.path("Timestamp")), options.now())
            .toLowerCase(Locale.ROOT);
    Map<String, String> columns =
        new HashMap<>(
            Map.of(
                "ID", options.full() ? id : TableValueFormatter.shortId(id),
                "Name", name,
                "Image", TableValueFormatter.image(task.path("Spec"), !options.full()),
                "Node", options.nodeName().apply(task.path("NodeID").asText()),
                "DesiredState", TableValueFormatter.capitalize(task.path("DesiredState").asText()),
                "CurrentState",
                    TableValueFormatter.capitalize(status.path("State").asText()) + " " + since,
                "Error", error(errorOf(task)),
                "Ports", PortFormatter.ofTask(status.path("PortStatus").path("Ports"))));
    completion.accept(task, columns);
    return ListFormatter.row(columns);
  }

  /**
   * Returns the text of the ERROR column. With {@code --no-trunc}, a task without an error may show
   * why it was shut down or why it lacks its volume.
   */
  private String errorOf(JsonNode task) {
    String error = task.path("Status").path("Err").asText();
    String reason = task.path("Reason").asText();
    boolean notable =
        SHUTDOWN_STATES.contains(task.path("DesiredState").asText())
            || WireMarker.VOLUME_LEFT_BEHIND.isIn(reason);
    return error.isEmpty() && options.full() && options.format().isEmpty() && notable
        ? reason
        : error;
  }

  private String error(String error) {
    if (error.isEmpty()) {
      return "";
    }
    String brief =
        MemoryKill.in(error).orElseGet(() -> TaskErrorShortener.shorten(error, ERROR_WIDTH_MAX));
    return "\"" + (options.full() ? error : brief) + "\"";
  }
}
