package dev.swarm.core.network.gossip;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Measures the state that gossip members retain: the size of each collection field, and the highest
 * Lamport time. Uses reflection, so new collections are covered automatically.
 */
final class GossipStateMeter {
  private static final String OURS = GossipStateMeter.class.getPackageName() + ".";

  /** The probe queue is excluded, because its size cycles between the member count and zero. */
  private static final String IN_TURN = "toProbe";

  final Map<String, Integer> sizes = new TreeMap<>();
  long clock;
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> waiting = new ArrayDeque<>();

  GossipStateMeter(Collection<GossipMember> members) {
    waiting.addAll(members);
    while (!waiting.isEmpty()) {
      look(waiting.remove());
    }
  }

  List<String> grownSince(GossipStateMeter before, int slack) {
    List<String> grown = new ArrayList<>();
    sizes.forEach((field, size) -> {
      int known = before.sizes.getOrDefault(field, 0);
      if (size > known + slack) {
        grown.add("%s held %d and holds %d".formatted(field, known, size));
      }
    });
    return grown;
  }

  @Override
  public String toString() {
    return "clock " + clock + ", " + sizes;
  }

  private void look(Object object) {
    if (object instanceof LamportClock one) {
      clock = Math.max(clock, one.now());
    }
    for (Field field : object.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())
          && !field.getType().isPrimitive()
          && !field.getName().equals(IN_TURN)) {
        try {
          field.setAccessible(true);
          visit(field.get(object), withoutNumber(object.getClass()) + "." + field.getName());
        } catch (ReflectiveOperationException e) {
          throw new LinkageError(e.getMessage(), e);
        }
      }
    }
  }

  private static String withoutNumber(Class<?> type) {
    return type.getSimpleName().replaceFirst("\\$\\$.*", "");
  }

  private void visit(@Nullable Object object, String field) {
    switch (object) {
      case null -> {}
      case Map<?, ?> map -> {
        sizes.merge(field, map.size(), Integer::sum);
        map.values().forEach(value -> visit(value, field));
      }
      case Collection<?> collection -> {
        sizes.merge(field, collection.size(), Integer::sum);
        collection.forEach(element -> visit(element, field));
      }
      default -> {
        if (object.getClass().getName().startsWith(OURS) && seen.add(object)) {
          waiting.add(object);
        }
      }
    }
  }
}
