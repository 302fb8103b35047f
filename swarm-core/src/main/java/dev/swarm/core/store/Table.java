package dev.swarm.core.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, persistent hash map (HAMT) whose versions share unchanged parts. No other class
 * depends on the underlying library. Iteration is in hash order, so sort before making decisions.
 */
public final class Table<K, V> {
  private static final Table<?, ?> EMPTY = new Table<>(ExtensionsKt.persistentHashMapOf());

  private final Map<K, V> map;

  /**
   * The indexes that were used on this or an earlier version. The lists are immutable, so a race
   * between threads only repeats work.
   */
  private List<BuiltIndex<K, V, ?>> indexes = List.of();

  /** Wraps {@code map}, which must be a {@link PersistentMap} if the table is ever edited. */
  Table(Map<K, V> map) {
    this.map = map;
  }

  @SuppressWarnings("unchecked")
  public static <K, V> Table<K, V> empty() {
    return (Table<K, V>) EMPTY;
  }

  public Optional<V> find(K key) {
    return Optional.ofNullable(map.get(key));
  }

  /** Returns the value or null, avoiding an {@code Optional} on hot paths. */
  public @Nullable V get(K key) {
    return map.get(key);
  }

  public V getOrDefault(K key, V fallback) {
    V found = map.get(key);
    return found == null ? fallback : found;
  }

  public boolean contains(K key) {
    return map.containsKey(key);
  }

  public int size() {
    return map.size();
  }

  public boolean isEmpty() {
    return map.isEmpty();
  }

  /** Returns the values in unspecified order. */
  public Collection<V> values() {
    return map.values();
  }

  /** Returns the keys in unspecified order. */
  public Collection<K> keys() {
    return map.keySet();
  }

  /** Returns the entries in unspecified order. */
  public Collection<Map.Entry<K, V>> entries() {
    return map.entrySet();
  }

  public Stream<V> stream() {
    return map.values().stream();
  }

  /**
   * Returns the values in one group of an index, in unspecified order. The first use of an index
   * reads the whole table. Later versions of the table then update the index with each edit.
   */
  public <G> Stream<V> in(TableIndex<? super V, G> index, G group) {
    return built(index).getOrDefault(group, empty()).keys().stream().map(map::get);
  }

  /** Returns the number of values in one group of an index. */
  public <G> int count(TableIndex<? super V, G> index, G group) {
    return built(index).getOrDefault(group, empty()).size();
  }

  /** Returns the groups of an index that have values, in unspecified order. */
  public <G> Collection<G> groups(TableIndex<? super V, G> index) {
    return built(index).keys();
  }

  @SuppressWarnings("unchecked") // the definition determines the type of the groups
  private <G> Table<G, Table<K, K>> built(TableIndex<? super V, G> index) {
    if (isEmpty()) {
      return empty(); // the empty table is shared, so its versions must not inherit an index
    }
    for (BuiltIndex<K, V, ?> known : indexes) {
      if (known.definition() == index) {
        return ((BuiltIndex<K, V, G>) known).groups();
      }
    }
    BuiltIndex<K, V, G> made = BuiltIndex.of(index, this);
    indexes =
        Stream.concat(
                indexes.stream().filter(known -> known.definition() != index), Stream.of(made))
            .toList();
    return made.groups();
  }

  public Builder<K, V> edit() {
    return new Builder<>(this);
  }

  /** A mutable builder that copies each modified part of the map only once. Not thread-safe. */
  public static final class Builder<K, V> {
    private Table<K, V> base;
    private PersistentMap.@Nullable Builder<K, V> edits;

    /** The indexes that the base had at the first edit. */
    private List<BuiltIndex<K, V, ?>> indexes = List.of();

    /** The edited keys, if there are such indexes. */
    private List<K> changed = List.of();

    private Builder(Table<K, V> base) {
      this.base = base;
    }

    private PersistentMap.Builder<K, V> edits(K key) {
      if (edits == null) {
        edits = ((PersistentMap<K, V>) base.map).builder();
        indexes = base.indexes;
        changed = indexes.isEmpty() ? List.of() : new ArrayList<>();
      }
      if (!indexes.isEmpty()) {
        changed.add(key);
      }
      return edits;
    }

    public @Nullable V get(K key) {
      return edits == null ? base.map.get(key) : edits.get(key);
    }

    public boolean contains(K key) {
      return edits == null ? base.map.containsKey(key) : edits.containsKey(key);
    }

    public boolean isEmpty() {
      return edits == null ? base.map.isEmpty() : edits.isEmpty();
    }

    public void put(K key, V value) {
      edits(key).put(key, value);
    }

    public @Nullable V remove(K key) {
      return edits(key).remove(key);
    }

    /** Replaces the value with the result of {@code change}; a null result removes the key. */
    public void compute(K key, Function<@Nullable V, @Nullable V> change) {
      V next = change.apply(get(key));
      if (next == null) {
        remove(key);
      } else {
        put(key, next);
      }
    }

    public Table<K, V> build() {
      if (edits != null) {
        PersistentMap<K, V> edited = edits.build();
        if (edited != base.map) {
          base = indexed(new Table<>(edited));
        }
        edits = null;
      }
      return base;
    }

    private Table<K, V> indexed(Table<K, V> next) {
      if (!indexes.isEmpty()) {
        next.indexes =
            indexes.stream()
                .<BuiltIndex<K, V, ?>>map(index -> index.after(base, next, changed))
                .toList();
      }
      return next;
    }
  }
}
