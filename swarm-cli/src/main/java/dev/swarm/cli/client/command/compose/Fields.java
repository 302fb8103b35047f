package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.core.text.Nearest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The schema of a YAML mapping with a fixed set of keys. Unknown keys are errors, except {@code x-}
 * extension keys, which are preserved.
 */
final class Fields implements ComposeShape {
  /** Handles one key of the mapping. */
  private interface Rule {
    void apply(Value value, Place key, Map<String, Value> out, Notes notes);
  }

  private final Map<String, Rule> rules = new TreeMap<>();

  Fields field(String name, ComposeShape shape) {
    rules.put(
        name,
        (value, key, out, notes) -> {
          if (!Value.isNull(value)) {
            out.put(name, shape.read(value, notes));
          }
        });
    return this;
  }

  /** Declares harmless keys that are ignored without a warning and preserved for other tools. */
  Fields silent(String... names) {
    for (String name : names) {
      rules.put(name, (value, key, out, notes) -> out.put(name, value));
    }
    return this;
  }

  /** Declares keys that a swarm does not support. They cause a warning and are preserved. */
  Fields unsupported(String... names) {
    for (String name : names) {
      rules.put(
          name,
          (value, key, out, notes) -> {
            notes.unsupported(name);
            out.put(name, value);
          });
    }
    return this;
  }

  Fields deprecated(String name, String reason) {
    rules.put(
        name,
        (value, key, out, notes) -> {
          notes.deprecated(name, reason);
          out.put(name, value);
        });
    return this;
  }

  /** Declares keys that cause an error, because ignoring them would change the stack's behavior. */
  Fields forbidden(String advice, String... names) {
    for (String name : names) {
      rules.put(
          name,
          (value, key, out, notes) -> {
            throw key.error("this option is not supported in a swarm: " + advice);
          });
    }
    return this;
  }

  @Override
  public Mapping read(Value value, Notes notes) {
    if (Value.isNull(value)) {
      return Mapping.empty(value.place());
    }
    if (!(value instanceof Mapping mapping)) {
      throw value.place().error("must be a mapping, not " + value.noun());
    }
    Map<String, Value> out = new LinkedHashMap<>();
    mapping
        .entries()
        .forEach(
            (name, entry) -> {
              Place key = mapping.keys().getOrDefault(name, entry.place());
              Rule rule = rules.get(name);
              if (rule != null) {
                rule.apply(entry, key, out, notes);
              } else if (name.startsWith("x-")) {
                out.put(name, entry);
              } else {
                throw key.error("unknown key \"" + name + "\"" + advice(name));
              }
            });
    return new Mapping(mapping.place(), out, mapping.keys());
  }

  private String advice(String name) {
    return rules.keySet().stream()
        .filter(known -> Nearest.isTypo(name, known))
        .findFirst()
        .map(known -> "; did you mean \"" + known + "\"?")
        .orElse("; remove it, or prefix its name with \"x-\"");
  }
}
