package dev.swarm.core.store;

/**
 * A mutable builder for an immutable map of maps, whose entries are grouped by a key such as a
 * service ID or a node's task count. Empty groups are dropped.
 */
final class GroupedTableBuilder<G, K, V> {
  private final Table.Builder<G, Table<K, V>> groups;

  GroupedTableBuilder(Table<G, Table<K, V>> base) {
    groups = base.edit();
  }

  boolean contains(G id, K key) {
    return group(id).contains(key);
  }

  void put(G id, K key, V value) {
    if (!value.equals(group(id).get(key))) {
      Table.Builder<K, V> group = group(id).edit();
      group.put(key, value);
      groups.put(id, group.build());
    }
  }

  void remove(G id, K key) {
    if (contains(id, key)) {
      Table.Builder<K, V> group = group(id).edit();
      group.remove(key);
      groups.compute(id, k -> group.isEmpty() ? null : group.build());
    }
  }

  void removeAll(G id) {
    groups.remove(id);
  }

  Table<G, Table<K, V>> build() {
    return groups.build();
  }

  private Table<K, V> group(G id) {
    Table<K, V> group = groups.get(id);
    return group == null ? Table.empty() : group;
  }
}
