package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.text.Printable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Formats the output of list commands as a table, as JSON lines or with a {@code --format}
 * template.
 */
public final class ListFormatter {
  /** The format that selects a command's default table. */
  public static final String TABLE = "table";

  private final String defaultFormat;
  private final ObjectNode headers;

  /**
   * Creates a formatter.
   *
   * @param defaultFormat the default format, such as {@code "table {{.ID}}\t…"}
   * @param headers column headers by field name, in order
   */
  public ListFormatter(String defaultFormat, Map<String, String> headers) {
    this.defaultFormat = defaultFormat;
    this.headers = Json.object();
    headers.forEach(this.headers::put);
  }

  /** Builds one table row as a JSON object, with its fields sorted by name. */
  public static ObjectNode row(Map<String, ?> fields) {
    ObjectNode row = Json.object();
    new TreeMap<>(fields)
        .forEach((name, value) -> {
          if (value instanceof Boolean flag) {
            row.put(name, flag);
          } else {
            row.put(name, String.valueOf(value));
          }
        });
    return row;
  }

  /**
   * Formats {@code rows}.
   *
   * @param format the {@code --format} value; empty for the default table
   * @throws TemplateError if {@code format} is invalid or cannot be applied to the rows
   */
  public String render(String format, List<? extends JsonNode> rows) {
    String chosen = format.isEmpty() || format.equals(TABLE) ? defaultFormat : format;
    if (chosen.equals("json")) {
      return lines("{{json .}}", rows);
    }
    return chosen.startsWith(TABLE)
        ? table(chosen.substring(TABLE.length()), rows)
        : lines(chosen, rows);
  }

  private String table(String format, List<? extends JsonNode> rows) {
    OutputTemplate template = OutputTemplate.parse(unescaped(format));
    StringBuilder text = new StringBuilder(template.renderHeader(headers)).append('\n');
    for (JsonNode row : rows) {
      text.append(template.render(oneLine(row))).append('\n');
    }
    return ColumnAligner.align(text.toString());
  }

  private static String lines(String format, List<? extends JsonNode> rows) {
    OutputTemplate template = OutputTemplate.parse(unescaped(format));
    StringBuilder text = new StringBuilder();
    for (JsonNode row : rows) {
      text.append(template.render(row)).append('\n');
    }
    return text.toString();
  }

  /** Trims spaces and expands {@code \t} and {@code \n}, which a shell passes literally. */
  private static String unescaped(String format) {
    int from = 0;
    int to = format.length();
    while (from < to && format.charAt(from) == ' ') {
      from++;
    }
    while (to > from && format.charAt(to - 1) == ' ') {
      to--;
    }
    return format.substring(from, to).replace("\\t", "\t").replace("\\n", "\n");
  }

  /**
   * Sanitizes line breaks and control characters, which could corrupt the table or the terminal.
   */
  private static JsonNode oneLine(JsonNode row) {
    ObjectNode clean = Json.object();
    row.properties()
        .forEach(field -> {
          JsonNode value = field.getValue();
          clean.set(
              field.getKey(),
              value.isTextual() ? clean.textNode(Printable.of(value.textValue())) : value);
        });
    return clean;
  }
}
