package dev.swarm.compose.yaml;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.text.Nearest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The schema of a YAML mapping with a fixed set of keys. Unknown keys are errors, except {@code x-}
 * extension keys, which are preserved.
 */
public final class YamlMappingSchema implements ComposeSchema {
  private interface KeyHandler {
    void apply(
        YamlValue yamlValue,
        SourcePosition key,
        Map<String, YamlValue> out,
        ComposeWarnings composeWarnings);
  }

  private final Map<String, KeyHandler> rules = new TreeMap<>();

  public YamlMappingSchema copy() {
    YamlMappingSchema copy = new YamlMappingSchema();
    copy.rules.putAll(rules);
    return copy;
  }

  public YamlMappingSchema field(String name, ComposeSchema shape) {
    rules.put(
        name,
        (yamlValue, key, out, composeWarnings) -> {
          if (!YamlValue.isNull(yamlValue)) {
            out.put(name, shape.read(yamlValue, composeWarnings));
          }
        });
    return this;
  }

  /** Declares Compose keys that are accepted without a warning but have no effect. */
  public YamlMappingSchema ignored(String... names) {
    for (String name : names) {
      rules.put(name, (yamlValue, key, out, composeWarnings) -> out.put(name, yamlValue));
    }
    return this;
  }

  /** Declares keys whose values are kept as written, and validated after the files are merged. */
  public YamlMappingSchema unchecked(String... names) {
    return ignored(names);
  }

  /** Declares Compose keys that swarm mode does not support. They cause a warning but are kept. */
  public YamlMappingSchema unsupported(String... names) {
    for (String name : names) {
      rules.put(
          name,
          (yamlValue, key, out, composeWarnings) -> {
            composeWarnings.unsupported(name);
            out.put(name, yamlValue);
          });
    }
    return this;
  }

  public YamlMappingSchema deprecated(String name, String reason) {
    rules.put(
        name,
        (yamlValue, key, out, composeWarnings) -> {
          composeWarnings.deprecated(name, reason);
          out.put(name, yamlValue);
        });
    return this;
  }

  /** Declares keys that cause an error, because ignoring them would change the stack's behavior. */
  public YamlMappingSchema forbidden(String advice, String... names) {
    for (String name : names) {
      rules.put(
          name,
          (yamlValue, key, out, composeWarnings) -> {
            throw key.error("this option is not supported in a swarm: " + advice);
          });
    }
    return this;
  }

  @Override
  public Mapping read(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (YamlValue.isNull(yamlValue)) {
      return Mapping.empty(yamlValue.position());
    }
    if (!(yamlValue instanceof Mapping mapping)) {
      throw yamlValue.position().error("must be a mapping, not " + yamlValue.typeName());
    }
    Map<String, YamlValue> out = new LinkedHashMap<>();
    mapping
        .entries()
        .forEach((name, entry) -> {
          SourcePosition key = mapping.keys().getOrDefault(name, entry.position());
          KeyHandler keyHandler = rules.get(name);
          if (keyHandler != null) {
            keyHandler.apply(entry, key, out, composeWarnings);
          } else if (name.startsWith("x-")) {
            out.put(name, entry);
          } else {
            throw key.error("unknown key \"" + name + "\"" + advice(name));
          }
        });
    return new Mapping(mapping.position(), out, mapping.keys());
  }

  private String advice(String name) {
    return rules.keySet().stream()
        .filter(known -> Nearest.isTypo(name, known))
        .findFirst()
        .map(known -> "; did you mean \"" + known + "\"?")
        .orElse("; remove it, or prefix its name with \"x-\"");
  }
}
