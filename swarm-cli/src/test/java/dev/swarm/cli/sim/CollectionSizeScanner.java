package dev.swarm.cli.sim;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Table;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the sizes of all collections reachable from given objects, grouped by field, to detect
 * memory leaks. It uses reflection, so new collections are covered automatically.
 */
final class CollectionSizeScanner {
  private static final String PROJECT_PREFIX = "dev.swarm.";
  private static final List<String> SIMULATED =
      Stream.of(CollectionSizeScanner.class, VirtualTime.class)
          .map(c -> c.getPackageName() + ".")
          .toList();

  private final Map<String, Integer> sizes = new TreeMap<>();
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final ArrayDeque<FieldValue> waiting = new ArrayDeque<>();

  private record FieldValue(Object object, String field) {}

  private CollectionSizeScanner() {}

  /** Returns the sizes reachable from {@code programs}, skipping {@code idle} and the simulator. */
  static Map<String, Integer> of(List<Object> programs, List<Object> idle) {
    CollectionSizeScanner collectionSizeScanner = new CollectionSizeScanner();
    collectionSizeScanner.seen.addAll(idle);
    programs.forEach(program -> collectionSizeScanner.visit(program, "program"));
    while (!collectionSizeScanner.waiting.isEmpty()) {
      FieldValue next = collectionSizeScanner.waiting.remove();
      collectionSizeScanner.scan(next.object, next.field);
    }
    return collectionSizeScanner.sizes;
  }

  static List<String> grown(Map<String, Integer> before, Map<String, Integer> after, int slack) {
    List<String> grown = new ArrayList<>();
    after.forEach((field, size) -> {
      int known = before.getOrDefault(field, 0);
      if (size > known + slack) {
        grown.add("%s held %d and holds %d".formatted(field, known, size));
      }
    });
    return grown;
  }

  private void visit(@Nullable Object object, String field) {
    if (object != null && seen.add(object)) {
      waiting.add(new FieldValue(object, field));
    }
  }

  private void scan(Object object, String field) {
    switch (object) {
      case Map<?, ?> map -> {
        sizes.merge(field, map.size(), Integer::sum);
        map.forEach((key, value) -> {
          visit(key, field);
          visit(value, field);
        });
      }
      case Table<?, ?> table -> {
        sizes.merge(field, table.size(), Integer::sum);
        table.values().forEach(value -> visit(value, field));
      }
      case Collection<?> collection -> {
        sizes.merge(field, collection.size(), Integer::sum);
        collection.forEach(element -> visit(element, field));
      }
      case Object[] array -> {
        sizes.merge(field, array.length, Integer::sum);
        for (Object element : array) {
          visit(element, field);
        }
      }
      case Optional<?> optional -> optional.ifPresent(value -> visit(value, field));
      case AtomicReference<?> reference -> visit(reference.get(), field);
      default -> scanFields(object);
    }
  }

  private void scanFields(Object object) {
    String name = object.getClass().getName();
    if (!name.startsWith(PROJECT_PREFIX) || SIMULATED.stream().anyMatch(name::startsWith)) {
      return;
    }
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())
            || field.getType().isPrimitive()
            || !type.getName().startsWith(PROJECT_PREFIX)) {
          continue;
        }
        try {
          field.setAccessible(true);
          visit(field.get(object), withoutNumber(type) + "." + field.getName());
        } catch (ReflectiveOperationException e) {
          throw new LinkageError(e.getMessage(), e);
        }
      }
    }
  }

  private static String withoutNumber(Class<?> type) {
    String name = type.getName();
    int made = name.indexOf("$$");
    return made < 0 ? name : name.substring(0, made);
  }
}
