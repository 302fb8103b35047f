package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A value in a client's JSON, with its path for error messages.
 *
 * @param path as in {@code TaskTemplate.Networks[0].Target}; empty for the whole body
 */
public record JsonValueWithPath(JsonNode node, String path, ParseContext reading) {

  /**
   * State for parsing one body: its API version and the unknown fields found so far.
   *
   * @param isEdited whether a value that this version does not know must differ from all known ones
   */
  public record ParseContext(
      int apiMinor, List<String> unknown, boolean isResponse, boolean isEdited) {
    private static final int UNKNOWN_MAX = 20;

    void addUnknown(String path) {
      if (unknown.size() < UNKNOWN_MAX) {
        unknown.add(path);
      }
    }
  }

  /**
   * Wraps the root of a request body.
   *
   * @param apiMinor the minor API version; fields from later versions are ignored
   */
  public static JsonValueWithPath body(JsonNode node, int apiMinor) {
    return new JsonValueWithPath(
        node, "", new ParseContext(apiMinor, new ArrayList<>(), false, false));
  }

  /** Wraps a daemon's response. Its version may differ, so invalid values are skipped. */
  static JsonValueWithPath response(JsonNode node) {
    return new JsonValueWithPath(
        node, "", new ParseContext(Integer.MAX_VALUE, new ArrayList<>(), true, false));
  }

  /** Wraps a daemon's response that {@link JsonSpecEditor} will send back. */
  static JsonValueWithPath edited(JsonNode node) {
    return new JsonValueWithPath(
        node, "", new ParseContext(Integer.MAX_VALUE, new ArrayList<>(), true, true));
  }

  /** Returns the paths of up to 20 unknown fields. Call it after parsing the body. */
  public List<String> unknownFields() {
    return List.copyOf(reading.unknown());
  }

  public InvalidJsonException bad(String what) {
    return InvalidJsonException.at(path, what);
  }

  InvalidJsonException expected(String what) {
    return bad("expected " + what + ", got " + kind());
  }

  public boolean isNull() {
    return node.isNull() || node.isMissingNode();
  }

  public Members members() {
    if (!(node instanceof ObjectNode object)) {
      throw expected("an object");
    }
    return new Members(object);
  }

  public List<JsonValueWithPath> elements() {
    if (!node.isArray()) {
      throw expected("a list");
    }
    List<JsonValueWithPath> all = new ArrayList<>(node.size());
    for (int i = 0; i < node.size(); i++) {
      all.add(new JsonValueWithPath(node.get(i), path + "[" + i + "]", reading));
    }
    return all;
  }

  Map<String, JsonValueWithPath> entries() {
    if (!node.isObject()) {
      throw expected("an object");
    }
    Map<String, JsonValueWithPath> entries = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      String key = entry.getKey();
      entries.put(key, new JsonValueWithPath(entry.getValue(), path + "." + key, reading));
    }
    return entries;
  }

  private String kind() {
    return switch (node.getNodeType()) {
      case ARRAY -> "a list";
      case BOOLEAN -> "a boolean";
      case NUMBER -> "the number " + node.asText();
      case OBJECT -> "an object";
      case STRING -> "a string";
      case NULL, MISSING -> "null";
      case BINARY, POJO -> "something else";
    };
  }

  /**
   * The fields of one JSON object. As in Go's decoder, names match exactly or else
   * case-insensitively.
   */
  public final class Members {
    private final ObjectNode object;
    private final Set<String> used = new HashSet<>();
    private final Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private Members(ObjectNode object) {
      this.object = object;
      object.fieldNames().forEachRemaining(name -> anyCase.put(name, name));
    }

    /** Returns the named field; empty if it is absent or null. */
    public Optional<JsonValueWithPath> get(String name) {
      String actual = object.has(name) ? name : anyCase.getOrDefault(name, name);
      used.add(actual);
      JsonNode value = object.path(actual);
      return value.isMissingNode() || value.isNull()
          ? Optional.empty()
          : Optional.of(new JsonValueWithPath(value, child(name), reading));
    }

    public InvalidJsonException bad(String name, String what) {
      return InvalidJsonException.at(child(name), what);
    }

    public JsonValueWithPath parent() {
      return JsonValueWithPath.this;
    }

    void reportUnknown() {
      for (String name : anyCase.values()) {
        if (!used.contains(name)) {
          reading.addUnknown(child(name));
        }
      }
    }

    private String child(String name) {
      return path.isEmpty() ? name : path + "." + name;
    }
  }
}
