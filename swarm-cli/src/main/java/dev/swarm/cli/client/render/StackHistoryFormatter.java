package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the output of {@code swarm stack history}. JSON output has the API's fields. */
public final class StackHistoryFormatter {
  private static final String REVISIONS =
      "table {{.Revision}}\t{{.CreatedAt}}\t{{.Status}}\t{{.Description}}\t{{.Changes}}\t{{.User}}";
  private static final String SERVICES = "table {{.Name}}\t{{.Image}}\t{{.Configs}}\t{{.Secrets}}";
  private static final int CHANGES_SHOWN_MAX = 3;

  private StackHistoryFormatter() {}

  public static String revisions(JsonNode revisions, String format, Instant now) {
    Map<String, String> heads =
        heads("Revision", "Status", "Description", "Changes", "Current", "User");
    heads.put("CreatedAt", "CREATED");
    boolean marksCurrent = format.isEmpty() || format.equals(ListFormatter.TABLE);
    List<JsonNode> rows = new ArrayList<>();
    for (JsonNode revision : revisions) {
      rows.add(format.equals("json") ? revision : revisionRow(revision, marksCurrent, now));
    }
    return new ListFormatter(REVISIONS, heads).render(format, rows);
  }

  public static String services(JsonNode revision, String format) {
    List<JsonNode> rows = new ArrayList<>();
    for (JsonNode service : revision.path("Services")) {
      rows.add(format.equals("json") ? service : serviceRow(service));
    }
    return new ListFormatter(SERVICES, heads("Name", "Image", "Configs", "Secrets"))
        .render(format, rows);
  }

  private static JsonNode revisionRow(JsonNode revision, boolean marksCurrent, Instant now) {
    boolean current = revision.path("Current").asBoolean();
    List<String> changes = texts(revision.path("Changes"));
    if (changes.size() > CHANGES_SHOWN_MAX) {
      int more = changes.size() - CHANGES_SHOWN_MAX;
      changes = new ArrayList<>(changes.subList(0, CHANGES_SHOWN_MAX));
      changes.add("and " + more + " more");
    }
    return ListFormatter.row(
        Map.of(
            "Revision",
            revision.path("Revision").asText() + (current && marksCurrent ? " *" : ""),
            "Current",
            current,
            "CreatedAt",
            TableValueFormatter.ago(TableValueFormatter.time(revision.path("CreatedAt")), now),
            "Status",
            TableValueFormatter.capitalize(
                revision.path(revision.has("Interruption") ? "Interruption" : "Status").asText()),
            "Description",
            revision.path("Description").asText(),
            "User",
            revision.path("User").asText(),
            "Changes",
            String.join(", ", changes)));
  }

  private static JsonNode serviceRow(JsonNode service) {
    return ListFormatter.row(
        Map.of(
            "Name", service.path("Name").asText(),
            "Image", service.path("Image").asText(),
            "Configs", String.join(", ", texts(service.path("Configs"))),
            "Secrets", String.join(", ", texts(service.path("Secrets")))));
  }

  private static Map<String, String> heads(String... fields) {
    Map<String, String> heads = new LinkedHashMap<>();
    for (String field : fields) {
      heads.put(field, field.toUpperCase(Locale.ROOT));
    }
    return heads;
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }
}
