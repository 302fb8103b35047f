package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the output of {@code swarm events}. */
public final class EventTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.Time}}\t{{.Kind}}\t{{.Object}}\t{{.User}}\t{{.Details}}";

  private static final List<String> FIELDS =
      List.of(
          "ID",
          "Time",
          "FirstTime",
          "Count",
          "Kind",
          "Object",
          "Stack",
          "User",
          "Message",
          "TaskID",
          "Node",
          "ExitCode",
          "OutOfMemory",
          "Problem",
          "Details");

  private EventTableFormatter() {}

  public static String render(JsonNode events, String format) {
    Map<String, String> heads = new LinkedHashMap<>();
    FIELDS.forEach(name -> heads.put(name, name.toUpperCase(Locale.ROOT)));
    heads.put("Kind", "EVENT");
    List<JsonNode> rows =
        events.valueStream().map(event -> format.equals("json") ? event : row(event)).toList();
    return new ListFormatter(DEFAULT_FORMAT, heads).render(format, rows);
  }

  /** Like {@link #render}, without a table's header. */
  public static String renderMore(JsonNode events, String format) {
    String text = render(events, format);
    boolean table = format.isEmpty() || format.startsWith(ListFormatter.TABLE);
    return table ? text.substring(text.indexOf('\n') + 1) : text;
  }

  private static JsonNode row(JsonNode event) {
    ObjectNode row = Json.object().put("ExitCode", "");
    event.properties().forEach(field -> row.set(field.getKey(), field.getValue()));
    return row.put("Time", time(event.path("Time")))
        .put("FirstTime", time(event.path("FirstTime")))
        .put("Details", details(event));
  }

  private static String time(JsonNode time) {
    return TableValueFormatter.time(time).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String details(JsonNode event) {
    List<String> notes = new ArrayList<>();
    long count = event.path("Count").asLong();
    if (count > 1) {
      notes.add(count + " times since " + time(event.path("FirstTime")));
    }
    String task = event.path("TaskID").asText();
    if (!task.isEmpty()) {
      notes.add(
          (count > 1 ? "last task " : "task ")
              + TableValueFormatter.shortId(task)
              + " on "
              + event.path("Node").asText());
    }

    String message = event.path("Message").asText();
    return notes.isEmpty() ? message : (message + " [" + String.join(", ", notes) + "]").strip();
  }
}
