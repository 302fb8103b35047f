package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm secret ls} and {@code swarm config ls}. */
public final class SecretAndConfigTableFormatter {
  private static final String SECRETS =
      "table {{.ID}}\t{{.Name}}\t{{.Driver}}\t{{.CreatedAt}}\t{{.UpdatedAt}}";
  private static final String CONFIGS = "table {{.ID}}\t{{.Name}}\t{{.CreatedAt}}\t{{.UpdatedAt}}";

  private SecretAndConfigTableFormatter() {}

  /** Formats the secrets as a table, or with the {@code --format} value if it is not empty. */
  public static String secrets(Iterable<JsonNode> secrets, String format, Instant now) {
    Map<String, String> heads = heads();
    heads.put("Driver", "DRIVER");
    return new ListFormatter(SECRETS, heads).render(format, rows(secrets, now, true));
  }

  public static String configs(Iterable<JsonNode> configs, String format, Instant now) {
    return new ListFormatter(CONFIGS, heads()).render(format, rows(configs, now, false));
  }

  private static Map<String, String> heads() {
    Map<String, String> heads = new LinkedHashMap<>();
    heads.put("ID", "ID");
    heads.put("Name", "NAME");
    heads.put("CreatedAt", "CREATED");
    heads.put("UpdatedAt", "UPDATED");
    heads.put("Labels", "LABELS");
    return heads;
  }

  private static List<JsonNode> rows(Iterable<JsonNode> objects, Instant now, boolean drivers) {
    List<JsonNode> sorted = new ArrayList<>();
    objects.forEach(sorted::add);
    sorted.sort((a, b) -> NaturalOrderComparator.NATURAL.compare(name(a), name(b)));
    List<JsonNode> rows = new ArrayList<>(sorted.size());
    sorted.forEach(object -> rows.add(row(object, now, drivers)));
    return rows;
  }

  private static String name(JsonNode object) {
    return object.path("Spec").path("Name").asText();
  }

  private static JsonNode row(JsonNode object, Instant now, boolean drivers) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("ID", object.path("ID").asText());
    fields.put("Name", name(object));
    fields.put(
        "CreatedAt",
        TableValueFormatter.ago(TableValueFormatter.time(object.path("CreatedAt")), now));
    fields.put(
        "UpdatedAt",
        TableValueFormatter.ago(TableValueFormatter.time(object.path("UpdatedAt")), now));
    fields.put("Labels", TableValueFormatter.labels(object.path("Spec").path("Labels")));
    if (drivers) {
      fields.put("Driver", object.path("Spec").path("Driver").path("Name").asText());
    }
    return ListFormatter.row(fields);
  }
}
