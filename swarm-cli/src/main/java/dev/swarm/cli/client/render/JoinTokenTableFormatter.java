package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm join-token ls}. */
public final class JoinTokenTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.ID}}\t{{.Role}}\t{{.State}}\t{{.Expires}}\t{{.Uses}}\t{{.Availability}}"
          + "\t{{.Labels}}";

  private JoinTokenTableFormatter() {}

  /** Formats the tokens as a table, or with the {@code --format} value if it is not empty. */
  public static String render(Iterable<JsonNode> tokens, String format, Instant now) {
    Map<String, String> heads = new LinkedHashMap<>();
    heads.put("ID", "ID");
    heads.put("Role", "ROLE");
    heads.put("State", "STATE");
    heads.put("Expires", "EXPIRES");
    heads.put("Uses", "USES");
    heads.put("Availability", "AVAILABILITY");
    heads.put("Labels", "LABELS");
    heads.put("CreatedAt", "CREATED");
    List<JsonNode> rows = new ArrayList<>();
    tokens.forEach(token -> rows.add(row(token, now)));
    return new ListFormatter(DEFAULT_FORMAT, heads).render(format, rows);
  }

  private static JsonNode row(JsonNode token, Instant now) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("ID", token.path("ID").asText());
    fields.put("Role", token.path("Role").asText());
    fields.put(
        "State", TableValueFormatter.capitalize(token.path("State").asText().replace('-', ' ')));
    fields.put("Expires", expires(token.path("ExpiresAt"), now));
    int most = token.path("UsesMax").asInt();
    fields.put("Uses", token.path("Uses").asText() + (most == 0 ? "" : "/" + most));
    fields.put("Availability", TableValueFormatter.capitalize(token.path("Availability").asText()));
    fields.put("Labels", TableValueFormatter.labels(token.path("Labels")));
    fields.put(
        "CreatedAt",
        TableValueFormatter.ago(TableValueFormatter.time(token.path("CreatedAt")), now));
    return ListFormatter.row(fields);
  }

  static String expires(JsonNode at, Instant now) {
    if (!at.isTextual()) {
      return "never";
    }
    Instant end = TableValueFormatter.time(at);
    return end.isAfter(now)
        ? "in " + HumanReadableUnitFormatter.human(Duration.between(now, end))
        : TableValueFormatter.ago(end, now);
  }
}
