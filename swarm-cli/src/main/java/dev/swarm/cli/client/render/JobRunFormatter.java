package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.GoDurationFormatter;
import dev.swarm.core.base.text.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the output of {@code swarm service runs}. */
public final class JobRunFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.Run}}\t{{.Scheduled}}\t{{.Started}}\t{{.State}}\t{{.Duration}}\t{{.Message}}";

  private JobRunFormatter() {}

  /** Formats one row per run, after a row for the next time or the suspension. */
  public static String render(JsonNode list, String format) {
    Map<String, String> heads = new LinkedHashMap<>();
    for (String field :
        List.of("Run", "Scheduled", "Started", "State", "Duration", "Attempts", "Message")) {
      heads.put(field, field.toUpperCase(Locale.ROOT));
    }
    List<JsonNode> rows = new ArrayList<>();
    boolean suspended = list.path("Suspended").asBoolean();
    if (list.hasNonNull("NextAt") || suspended) {
      String next = TableValueFormatter.toSecond(list.path("NextAt"), "");
      rows.add(row("", next, suspended ? "suspended" : "next", Json.object()));
    }
    for (JsonNode run : list.path("Runs")) {
      int times = run.path("Times").asInt();
      rows.add(
          row(
              run.path("Number").asText(),
              TableValueFormatter.toSecond(run.path("ScheduledAt"), "on request"),
              run.path("State").asText() + (times > 1 ? " (" + times + " times)" : ""),
              run));
    }
    return new ListFormatter(DEFAULT_FORMAT, heads).render(format, rows);
  }

  private static JsonNode row(String number, String scheduled, String state, JsonNode run) {
    return ListFormatter.row(
        Map.of(
            "Run",
            number,
            "Scheduled",
            scheduled,
            "Started",
            TableValueFormatter.toSecond(run.path("StartedAt"), ""),
            "State",
            state,
            "Duration",
            run.hasNonNull("StartedAt") && run.hasNonNull("EndedAt") ? duration(run) : "",
            "Attempts",
            run.path("Attempts").asText(),
            "Message",
            Printable.of(message(run))));
  }

  private static String message(JsonNode run) {
    String message = run.path("Message").asText();
    List<String> retried = TableValueFormatter.texts(run.path("Retried"));
    if (retried.isEmpty()) {
      return message;
    }
    String attempts = run.path("Attempts").asInt() + " attempts; " + String.join("; ", retried);
    return message.isEmpty() ? attempts : message + "; " + attempts;
  }

  private static String duration(JsonNode run) {
    Duration length =
        Duration.between(
            TableValueFormatter.time(run.path("StartedAt")),
            TableValueFormatter.time(run.path("EndedAt")));
    return GoDurationFormatter.format(length.toNanos());
  }
}
