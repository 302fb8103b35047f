package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.cli.connection.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Edits a daemon's JSON through a protobuf builder. Only the difference that the edit makes is
 * written back, so everything else stays as it came, including fields of newer daemons.
 */
public final class JsonSpecEditor {
  /** Changes a spec in place. */
  public interface Edit<B> {
    void apply(B spec) throws IOException;
  }

  private JsonSpecEditor() {}

  /** Reads {@code json} into the empty builder {@code spec}, and returns an edited copy. */
  public static <B extends Message.Builder> JsonNode edit(
      ProtobufJsonMapping mapping, JsonNode json, B spec, Edit<B> edit) throws IOException {
    mapping.merge(JsonValueWithPath.edited(json.isObject() ? json : Json.object()), spec);
    JsonNode before = mapping.write(spec.build());
    edit.apply(spec);
    return patch(json, before, mapping.write(spec.build()));
  }

  /** Applies the difference between {@code before} and {@code after} to {@code original}. */
  public static JsonNode patch(JsonNode original, JsonNode before, JsonNode after) {
    if (!after.isObject()) {
      return after.isArray() ? patchList(original, before, after) : after;
    }
    ObjectNode patched = Json.object();
    original.forEachEntry((name, value) -> {
      if (after.has(name) || !before.has(name)) {
        patched.set(name, value);
      }
    });
    after.forEachEntry((name, value) -> {
      if (!value.equals(before.path(name))) {
        patched.set(name, patch(original.path(name), before.path(name), value));
      }
    });
    return patched;
  }

  /** An unchanged item keeps its original JSON, even if it has moved. */
  private static JsonNode patchList(JsonNode original, JsonNode before, JsonNode after) {
    List<JsonNode> known = new ArrayList<>(before.valueStream().toList());
    // The mappings skip null items.
    List<JsonNode> sent = new ArrayList<>(original.valueStream().filter(i -> !i.isNull()).toList());
    ArrayNode patched = Json.array();
    for (JsonNode item : after) {
      int index = known.size() == sent.size() ? known.indexOf(item) : -1;
      patched.add(index < 0 ? item : sent.remove(index));
      if (index >= 0) {
        known.remove(index);
      }
    }
    return patched;
  }
}
