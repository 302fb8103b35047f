package dev.swarm.core.store;

/** Edits tables that serve as sets or as counters. */
final class Tables {
  private Tables() {}

  static <K> void mark(Table.Builder<K, K> set, K key, boolean member) {
    if (member) {
      set.put(key, key);
    } else if (set.contains(key)) {
      set.remove(key);
    }
  }

  /** Adds {@code more} to the key's count, and removes the key if its count becomes 0. */
  static <K> void add(Table.Builder<K, Integer> counts, K key, int more) {
    Integer before = counts.get(key);
    int next = (before == null ? 0 : before) + more;
    if (next == 0) {
      counts.remove(key);
    } else {
      counts.put(key, next);
    }
  }
}
