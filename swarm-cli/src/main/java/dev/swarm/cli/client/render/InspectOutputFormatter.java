package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import java.util.List;

/**
 * Formats the output of the inspect commands as indented JSON, one-line JSON or a user's template.
 */
public final class InspectOutputFormatter {
  private InspectOutputFormatter() {}

  /**
   * Formats {@code objects}.
   *
   * @param format empty, {@code json}, or a template to apply to each object
   */
  public static String render(List<JsonNode> objects, String format) {
    if (format.isEmpty() || format.equals("json")) {
      var all = Json.array().addAll(objects);
      return (format.isEmpty() ? Json.pretty(all) : Json.text(all)) + "\n";
    }
    OutputTemplate template = OutputTemplate.parse(format);
    StringBuilder out = new StringBuilder();
    for (JsonNode object : objects) {
      out.append(template.render(object)).append('\n');
    }
    return out.isEmpty() ? "\n" : out.toString();
  }
}
