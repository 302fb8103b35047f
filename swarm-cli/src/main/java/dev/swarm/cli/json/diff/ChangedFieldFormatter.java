package dev.swarm.cli.json.diff;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.GoDurationFormatter;
import dev.swarm.core.model.spec.HiddenValues;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats an entry of a {@link ChangedFieldsReport}, such as {@code Mode.Replicated.Replicas: 1 ->
 * 2}.
 */
public final class ChangedFieldFormatter {
  private static final Pattern DURATION =
      Pattern.compile(
          "\\.(Delay|Monitor|Window|Timeout|(Start)?Interval|(Start|StopGrace)Period)$");

  private ChangedFieldFormatter() {}

  public static String format(JsonNode field) {
    String path = field.path("Path").asText();
    String values =
        Stream.of("Before", "After")
            .filter(field::has)
            .map(side -> value(path, field.path(side)))
            .collect(Collectors.joining(" -> "));
    return path.replaceFirst("^TaskTemplate\\.", "")
        + ": "
        + (field.has("Hidden") ? HiddenValues.HIDDEN : values);
  }

  private static String value(String path, JsonNode value) {
    if (value.isNumber() && DURATION.matcher(path).find()) {
      return GoDurationFormatter.format(value.asLong());
    }
    if (value.isNumber() && path.endsWith(".Mode")) {
      return "0" + Long.toOctalString(value.asLong());
    }
    return value.isTextual() && !value.asText().isEmpty() ? value.asText() : Json.text(value);
  }
}
