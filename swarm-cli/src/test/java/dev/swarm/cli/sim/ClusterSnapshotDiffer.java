package dev.swarm.cli.sim;

import dev.swarm.core.store.Table;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares cluster snapshots by content. */
final class ClusterSnapshotDiffer {
  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
          return type.isRecord() && type.getName().startsWith("dev.swarm.core.store.")
              ? List.of(type.getRecordComponents())
              : List.of();
        }
      };

  /** The pairs found equal. Snapshots are immutable, and successive ones share most objects. */
  private final IdentityHashMap<Object, Object> equal = new IdentityHashMap<>();

  @SuppressWarnings("ReferenceEquality")
  boolean same(Object a, @Nullable Object b) {
    if (b == null || a == b || equal.get(a) == b) {
      return b != null;
    }
    boolean same = sameContent(a, b);
    if (same) {
      equal.put(a, b);
    }
    return same;
  }

  @SuppressWarnings("unchecked") // a table accepts any key in a lookup
  private boolean sameContent(Object a, Object b) {
    if (a instanceof Table<?, ?> left && b instanceof Table<?, ?> right) {
      return left.size() == right.size()
          && left.entries().stream()
              .allMatch(
                  entry -> same(entry.getValue(), ((Table<Object, ?>) right).get(entry.getKey())));
    }
    List<RecordComponent> components = COMPONENTS.get(a.getClass());
    return (components.isEmpty() || a.getClass() != b.getClass())
        ? a.equals(b)
        : components.stream().allMatch(one -> same(read(one, a), read(one, b)));
  }

  private static Object read(RecordComponent component, Object record) {
    try {
      return Objects.requireNonNullElse(component.getAccessor().invoke(record), "null");
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  /** Converts a snapshot to nested maps, for {@link #difference}. */
  static Object of(Object value) {
    if (value instanceof Table<?, ?> table) {
      Map<Object, Object> map = new HashMap<>();
      table.entries().forEach(entry -> map.put(entry.getKey(), of(entry.getValue())));
      return map;
    }
    Map<Object, Object> parts = new HashMap<>();
    COMPONENTS.get(value.getClass()).forEach(one -> parts.put(one.getName(), of(read(one, value))));
    return parts.isEmpty() ? value : parts;
  }

  static String difference(Object a, Object b) {
    if (a instanceof Map<?, ?> left && b instanceof Map<?, ?> right) {
      List<String> found = new ArrayList<>();
      left.forEach((key, value) -> {
        Object other = right.get(key);
        if (!Objects.equals(value, other)) {
          found.add(key + ": " + (other == null ? value + " / none" : difference(value, other)));
        }
      });
      right.keySet().stream()
          .filter(key -> !left.containsKey(key))
          .forEach(key -> found.add(key + ": none / " + right.get(key)));
      return found.toString();
    }
    return a + " / " + b;
  }
}
