package dev.swarm.core.store;

import java.lang.reflect.RecordComponent;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts how many entries a computation reads from the tables of a snapshot. A lookup counts as one
 * entry, and so does each step of an iteration.
 */
public final class ReadCounter {
  private long reads;

  private ReadCounter() {}

  /** Runs {@code reader} on an instrumented copy of {@code snapshot} and returns its reads. */
  public static long count(Snapshot snapshot, Consumer<Snapshot> reader) {
    ReadCounter counter = new ReadCounter();
    try {
      reader.accept((Snapshot) counter.instrument(snapshot));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
    return counter.reads;
  }

  private Object instrument(Object value) throws ReflectiveOperationException {
    if (value instanceof Table<?, ?> table) {
      Map<Object, Object> copy = new LinkedHashMap<>();
      for (var entry : table.entries()) {
        copy.put(entry.getKey(), instrument(entry.getValue()));
      }
      return new Table<>(new CountingMap(copy));
    }
    if (!(value instanceof Snapshot || value instanceof ServiceTasks)) {
      return value;
    }
    RecordComponent[] components = value.getClass().getRecordComponents();
    @Nullable Object[] parts = new Object[components.length];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = instrument(components[i].getAccessor().invoke(value));
    }
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new);
    return value.getClass().getConstructor(types).newInstance(parts);
  }

  private final class CountingMap extends AbstractMap<Object, Object> {
    private final Map<Object, Object> map;

    CountingMap(Map<Object, Object> map) {
      this.map = map;
    }

    @Override
    public int size() {
      return map.size();
    }

    @Override
    public @Nullable Object get(Object key) {
      reads++;
      return map.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Entry<Object, Object>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return map.size();
        }

        @Override
        public Iterator<Entry<Object, Object>> iterator() {
          return map.entrySet().stream().peek(entry -> reads++).iterator();
        }
      };
    }
  }
}
