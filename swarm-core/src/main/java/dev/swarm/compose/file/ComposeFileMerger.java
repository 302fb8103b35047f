package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.HostAddresses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges an override Compose file into a base file. Mappings are merged by key and scalars are
 * replaced. Most lists are concatenated, but an entry such as a volume replaces one with the same
 * target.
 */
record ComposeFileMerger(ComposeDialect dialect) {
  /**
   * For each Compose list, the field by which entries of the base and override files are matched.
   */
  private static final Map<String, String> KEYED =
      Map.of("ports", "published", "volumes", "target", "secrets", "source", "configs", "source");

  /** The Compose lists that an override file replaces instead of extending. */
  private static final Set<String> WHOLE =
      Set.of("command", "entrypoint", "test", "aliases", "env_file");

  /** Removes the values whose paths, which start with {@code prefix}, an override replaces. */
  static Mapping without(Mapping base, String prefix, Set<String> paths) {
    Mapping result = base.retain(key -> !paths.contains(prefix + key));
    for (String key : result.names()) {
      String below = prefix + key + ".";
      if (base.entries().get(key) instanceof Mapping child
          && paths.stream().anyMatch(path -> path.startsWith(below))) {
        result = result.with(key, without(child, below, paths));
      }
    }
    return result;
  }

  Mapping merge(Mapping base, Mapping over) {
    Map<String, YamlValue> entries = new LinkedHashMap<>(base.entries());
    Map<String, SourcePosition> keys = new LinkedHashMap<>(base.keys());
    over.entries()
        .forEach((key, yamlValue) -> {
          YamlValue old = entries.get(key);
          entries.put(key, old == null ? yamlValue : merge(key, old, yamlValue));
        });
    keys.putAll(over.keys());
    return new Mapping(base.position(), entries, keys);
  }

  private YamlValue merge(String key, YamlValue base, YamlValue over) {
    if (base instanceof Mapping old && over instanceof Mapping next) {
      return key.equals("logging") && hasOtherDriver(old, next) ? next : merge(old, next);
    }
    if (base instanceof Sequence old && over instanceof Sequence next) {
      if (dialect == ComposeDialect.PROJECT) {
        return Set.of("command", "entrypoint", "test").contains(key) ? next : union(key, old, next);
      }
      if (WHOLE.contains(key)) {
        return next.items().isEmpty() ? old : next;
      }
      return new Sequence(next.position(), items(KEYED.getOrDefault(key, ""), old, next));
    }
    return YamlValue.isNull(over) && !YamlValue.isNull(base) && !(base instanceof Scalar)
        ? base
        : over;
  }

  /**
   * Returns whether two {@code logging:} sections name different drivers, so that their options
   * must not be merged.
   */
  private static boolean hasOtherDriver(Mapping base, Mapping over) {
    String old = base.text("driver").orElse("");
    String next = over.text("driver").orElse("");
    return !old.isEmpty() && !next.isEmpty() && !old.equals(next);
  }

  /** In a project, an entry takes the position of the entry that it replaces. */
  private static Sequence union(String list, Sequence base, Sequence over) {
    Map<Object, YamlValue> items = new LinkedHashMap<>();
    Stream.concat(base.items().stream(), over.items().stream())
        .forEach(item -> items.put(identity(list, item), item));
    return new Sequence(over.position(), List.copyOf(items.values()));
  }

  private static Object identity(String list, YamlValue item) {
    if (item instanceof Scalar scalar) {
      return list.equals("devices")
          ? scalar.text().replaceFirst("^[^:]*:([^:]*).*", "$1")
          : scalar.text();
    }
    if (!(item instanceof Mapping entry)
        || item.position().path().matches("x-.*|\\w+\\..+\\.x-.*")) {
      return item;
    }
    return switch (list) {
      case "volumes" -> key("target", entry);
      case "secrets", "configs" ->
          entry.text("target").orElse(key("source", entry)).replaceFirst("^/(run/secrets/)?", "");
      case "ports" ->
          List.of(
              entry.text("host_ip").orElse(HostAddresses.ALL),
              key("published", entry),
              key("target", entry),
              entry.text("protocol").orElse("tcp"));
      case "config" -> key("subnet", entry);
      default -> item;
    };
  }

  private static List<YamlValue> items(String keyField, Sequence base, Sequence over) {
    List<YamlValue> items = new ArrayList<>();
    Set<String> overridden =
        over.items().stream().map(item -> key(keyField, item)).collect(Collectors.toSet());
    for (YamlValue item : base.items()) {
      String key = key(keyField, item);
      if (key.isEmpty() || !overridden.contains(key)) {
        items.add(item);
      }
    }
    items.addAll(over.items());
    return items;
  }

  private static String key(String field, YamlValue item) {
    return item instanceof Mapping mapping ? mapping.text(field).orElse("") : "";
  }
}
