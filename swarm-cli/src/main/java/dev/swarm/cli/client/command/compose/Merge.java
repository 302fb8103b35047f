package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.cli.client.command.compose.Value.Scalar;
import dev.swarm.cli.client.command.compose.Value.Sequence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges an override Compose file into a base file. Mappings are merged by key and scalars are
 * replaced. Most lists are concatenated, but entries with the same identifying field are replaced.
 */
final class Merge {
  /** The field that identifies an entry, by the name of the list. */
  private static final Map<String, String> KEYED =
      Map.of("ports", "published", "volumes", "target", "secrets", "source", "configs", "source");

  /** Lists that a later file replaces entirely. */
  private static final Set<String> WHOLE =
      Set.of("command", "entrypoint", "test", "aliases", "env_file");

  private Merge() {}

  static Mapping merge(Mapping base, Mapping over) {
    Map<String, Value> entries = new LinkedHashMap<>(base.entries());
    Map<String, Place> keys = new LinkedHashMap<>(base.keys());
    over.entries()
        .forEach(
            (key, value) -> {
              Value old = entries.get(key);
              entries.put(key, old == null ? value : merge(key, old, value));
            });
    keys.putAll(over.keys());
    return new Mapping(base.place(), entries, keys);
  }

  private static Value merge(String key, Value base, Value over) {
    if (base instanceof Mapping old && over instanceof Mapping next) {
      return key.equals("logging") && hasOtherDriver(old, next) ? next : merge(old, next);
    }
    if (base instanceof Sequence old && over instanceof Sequence next) {
      if (WHOLE.contains(key)) {
        return next.items().isEmpty() ? old : next;
      }
      return new Sequence(next.place(), items(KEYED.getOrDefault(key, ""), old, next));
    }
    return Value.isNull(over) && !Value.isNull(base) && !(base instanceof Scalar) ? base : over;
  }

  /** Returns whether the logging driver changes, in which case the old options no longer apply. */
  private static boolean hasOtherDriver(Mapping base, Mapping over) {
    String old = base.text("driver").orElse("");
    String next = over.text("driver").orElse("");
    return !old.isEmpty() && !next.isEmpty() && !old.equals(next);
  }

  private static List<Value> items(String keyField, Sequence base, Sequence over) {
    List<Value> items = new ArrayList<>();
    for (Value item : base.items()) {
      String key = key(keyField, item);
      boolean replaced =
          !key.isEmpty() && over.items().stream().anyMatch(o -> key(keyField, o).equals(key));
      if (!replaced) {
        items.add(item);
      }
    }
    items.addAll(over.items());
    return items;
  }

  private static String key(String field, Value item) {
    return item instanceof Mapping mapping ? mapping.text(field).orElse("") : "";
  }
}
