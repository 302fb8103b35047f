package dev.swarm.host.registry;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Typed access to a parsed JSON object. A missing field reads as empty. */
record JsonObjectReader(Map<?, ?> fields) {
  static final JsonObjectReader EMPTY = new JsonObjectReader(Map.of());

  /**
   * Parses a JSON object. An error names {@code source} but omits the parser's message, which may
   * quote a secret.
   */
  static JsonObjectReader parse(JsonParser parser, String text, String source) throws IOException {
    try {
      return text.isBlank() ? EMPTY : new JsonObjectReader(parser.object(text));
    } catch (IOException e) {
      throw new IOException(source + " is not a valid JSON object");
    }
  }

  List<String> names() {
    return fields.keySet().stream().map(String::valueOf).sorted().toList();
  }

  String text(String name) {
    return find(name).orElse("") instanceof String text ? text : "";
  }

  JsonObjectReader object(String name) {
    return find(name).orElse("") instanceof Map<?, ?> inner ? new JsonObjectReader(inner) : EMPTY;
  }

  boolean has(String name) {
    return find(name).isPresent();
  }

  /** Finds a field ignoring case, because credential helpers vary in spelling. */
  private Optional<Object> find(String name) {
    return names().stream().filter(name::equalsIgnoreCase).findFirst().<Object>map(fields::get);
  }

  /** Omits the values, which may be secrets. */
  @Override
  public String toString() {
    return names().toString();
  }
}
