package dev.swarm.core.store;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Defines a secondary index, which puts each value of a table into any number of groups. A table
 * recognizes an index by its identity, so each must be a constant.
 *
 * @param <V> the table's values
 * @param <G> the key of a group
 */
public final class TableIndex<V, G> {
  private final Function<V, List<G>> groups;

  private TableIndex(Function<V, List<G>> groups) {
    this.groups = groups;
  }

  /** {@code group} must depend on the value alone, as must the functions of the other factories. */
  public static <V, G> TableIndex<V, G> by(Function<V, G> group) {
    return new TableIndex<>(value -> List.of(group.apply(value)));
  }

  public static <V, G> TableIndex<V, G> byEach(Function<V, List<G>> groups) {
    return new TableIndex<>(groups);
  }

  /** Returns an index whose only group is {@code true}. */
  public static <V> TableIndex<V, Boolean> where(Predicate<V> condition) {
    return new TableIndex<>(value -> condition.test(value) ? List.of(true) : List.of());
  }

  public List<G> groupsOf(V value) {
    return groups.apply(value);
  }
}
