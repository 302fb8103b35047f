package dev.swarm.core.store;

import dev.swarm.core.model.ServiceId;

/**
 * A mutable builder for a two-level immutable map, keyed first by service ID. Empty groups are
 * dropped.
 */
final class GroupedTableBuilder<K, V> {
  private final Table.Builder<ServiceId, Table<K, V>> groups;

  GroupedTableBuilder(Table<ServiceId, Table<K, V>> base) {
    groups = base.edit();
  }

  boolean contains(ServiceId service, K key) {
    return group(service).contains(key);
  }

  void put(ServiceId service, K key, V value) {
    if (!value.equals(group(service).get(key))) {
      Table.Builder<K, V> group = group(service).edit();
      group.put(key, value);
      groups.put(service, group.build());
    }
  }

  void remove(ServiceId service, K key) {
    if (contains(service, key)) {
      Table.Builder<K, V> group = group(service).edit();
      group.remove(key);
      groups.compute(service, _ -> group.isEmpty() ? null : group.build());
    }
  }

  void removeAll(ServiceId service) {
    groups.remove(service);
  }

  Table<ServiceId, Table<K, V>> build() {
    return groups.build();
  }

  private Table<K, V> group(ServiceId service) {
    Table<K, V> group = groups.get(service);
    return group == null ? Table.empty() : group;
  }
}
