package dev.swarm.core.store;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys in each group of an index, for one version of a table. */
record BuiltIndex<K, V, G>(TableIndex<? super V, G> definition, Table<G, Table<K, K>> groups) {
  static <K, V, G> BuiltIndex<K, V, G> of(TableIndex<? super V, G> definition, Table<K, V> table) {
    return new BuiltIndex<K, V, G>(definition, Table.empty())
        .after(Table.empty(), table, table.keys());
  }

  /** Returns the index of {@code to}, which differs from {@code from} at most in these keys. */
  BuiltIndex<K, V, G> after(Table<K, V> from, Table<K, V> to, Collection<K> changed) {
    GroupedTableBuilder<G, K, K> edit = new GroupedTableBuilder<>(groups);
    for (K key : changed) {
      List<G> before = groupsOf(from.get(key));
      List<G> after = groupsOf(to.get(key));
      if (!before.equals(after)) {
        before.forEach(group -> edit.remove(group, key));
        after.forEach(group -> edit.put(group, key, key));
      }
    }
    return new BuiltIndex<>(definition, edit.build());
  }

  private List<G> groupsOf(@Nullable V value) {
    return value == null ? List.of() : definition.groupsOf(value);
  }
}
