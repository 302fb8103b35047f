package dev.swarm.worker.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a node's small JSON files. It uses Gson, which gRPC needs anyway, so that a
 * program without Docker Engine can exclude Jackson. A {@code Gson} object would load over 100 more
 * classes.
 */
final class JsonFile {

  private JsonFile() {}

  static JsonObject read(Path file) throws IOException {
    try {
      String text = new String(Files.readAllBytes(file), UTF_8);
      if (JsonParser.parseString(text) instanceof JsonObject json) {
        return json;
      }
      throw new IOException("cannot read " + file + ": it is not a JSON object");
    } catch (JsonParseException e) {
      throw new IOException("cannot read " + file + ": it is not valid JSON", e);
    }
  }

  static void write(Path file, JsonObject json) throws IOException {
    String text =
        json.entrySet().stream()
            .map(field -> "  " + new JsonPrimitive(field.getKey()) + ": " + field.getValue())
            .collect(Collectors.joining(",\n", "{\n", "\n}"));
    DurableFiles.replace(file, text.getBytes(UTF_8));
  }

  /** Returns a field's value as text, or an empty string if the field is absent. */
  static String text(JsonElement json, String field) {
    return json instanceof JsonObject object ? text(object.get(field)) : "";
  }

  static String text(@Nullable JsonElement json) {
    return json instanceof JsonPrimitive value ? value.getAsString() : "";
  }

  /** Returns an array's elements, or none if the field is absent. */
  static List<JsonElement> elements(JsonObject json, String field) {
    return json.get(field) instanceof JsonArray array ? array.asList() : List.of();
  }
}
