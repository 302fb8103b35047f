package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the output of {@code swarm alert ls}. */
public final class AlertTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.Name}}\t{{.Format}}\t{{.Host}}\t{{.Alerts}}\t{{.Status}}";

  private AlertTableFormatter() {}

  public static String render(JsonNode receivers, String format, Instant now) {
    Map<String, String> heads = new LinkedHashMap<>();
    List.of("Name", "Format", "Host", "Alerts", "Status")
        .forEach(name -> heads.put(name, name.toUpperCase(Locale.ROOT)));
    return new ListFormatter(DEFAULT_FORMAT, heads)
        .render(format, receivers.valueStream().map(receiver -> row(receiver, now)).toList());
  }

  private static JsonNode row(JsonNode receiver, Instant now) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("Name", receiver.path("Name").asText());
    fields.put("Format", receiver.path("Format").asText());
    fields.put("Host", receiver.path("URL").asText());
    fields.put("Alerts", Integer.toString(receiver.path("Alerts").size()));
    fields.put("Status", status(receiver, now));
    return ListFormatter.row(fields);
  }

  private static String status(JsonNode receiver, Instant now) {
    if (receiver.has("SilencedUntil")) {
      return "Silenced, ends "
          + JoinTokenTableFormatter.expires(receiver.path("SilencedUntil"), now)
              .toLowerCase(Locale.ROOT);
    }
    return receiver.has("Error") ? "Failing: " + receiver.path("Error").asText() : "Active";
  }
}
