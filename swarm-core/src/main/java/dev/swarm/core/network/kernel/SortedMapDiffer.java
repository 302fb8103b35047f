package dev.swarm.core.network.kernel;

import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes differences between sorted maps or sets. Maps are compared in one pass, in natural key
 * order, because they often have ten thousand entries.
 */
final class SortedMapDiffer {
  private SortedMapDiffer() {}

  /** Reports the entries that are new or changed in {@code want}. */
  static <K extends Comparable<K>, V> void missing(
      SortedMap<K, V> have, SortedMap<K, V> want, BiConsumer<K, V> consumer) {
    if (have != want) {
      Cursor<K, V> held = new Cursor<>(have);
      want.forEach((key, value) -> {
        if (!value.equals(held.at(key))) {
          consumer.accept(key, value);
        }
      });
    }
  }

  /** Reports the entries whose keys are only in {@code have}. */
  static <K extends Comparable<K>, V> void surplus(
      SortedMap<K, V> have, SortedMap<K, V> want, BiConsumer<K, V> consumer) {
    if (have != want) {
      Cursor<K, V> wanted = new Cursor<>(want);
      have.forEach((key, value) -> {
        if (wanted.at(key) == null) {
          consumer.accept(key, value);
        }
      });
    }
  }

  static <T> void only(SortedSet<T> all, SortedSet<T> known, Consumer<T> consumer) {
    if (all != known) {
      all.forEach(one -> {
        if (!known.contains(one)) {
          consumer.accept(one);
        }
      });
    }
  }

  private static final class Cursor<K extends Comparable<K>, V> {
    private final Iterator<Map.Entry<K, V>> rest;
    private Map.@Nullable Entry<K, V> next;

    Cursor(SortedMap<K, V> map) {
      rest = map.entrySet().iterator();
      step();
    }

    private void step() {
      next = rest.hasNext() ? rest.next() : null;
    }

    @Nullable V at(K key) {
      while (next != null && next.getKey().compareTo(key) < 0) {
        step();
      }
      return next != null && next.getKey().compareTo(key) == 0 ? next.getValue() : null;
    }
  }
}
