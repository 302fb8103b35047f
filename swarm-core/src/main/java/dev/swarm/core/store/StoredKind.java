package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A kind of object that the managers store by ID, such as secrets. It identifies the kind's table
 * in a {@link Snapshot}.
 */
public final class StoredKind<T> {
  final Class<T> type;
  private final int featureLevel;
  final Function<T, String> id;
  final Function<T, Meta> meta;
  final BiFunction<T, Meta, T> withMeta;
  private final KindFields fields;
  private final Supplier<KindCodec<T, ?>> newCodec;
  private volatile @Nullable KindCodec<T, ?> codec;

  StoredKind(
      Class<T> type,
      int featureLevel,
      Function<T, String> id,
      Function<T, Meta> meta,
      BiFunction<T, Meta, T> withMeta,
      KindFields fields,
      Supplier<KindCodec<T, ?>> newCodec) {
    this.type = type;
    this.featureLevel = featureLevel;
    this.id = id;
    this.meta = meta;
    this.withMeta = withMeta;
    this.fields = fields;
    this.newCodec = newCodec;
  }

  /** Returns the lowest feature level at which a leader may change objects of this kind. */
  public int featureLevel() {
    return featureLevel;
  }

  public KindFields fields() {
    return fields;
  }

  /** Loads the codec's classes at the first call, because a swarm stores only a few kinds. */
  public KindCodec<T, ?> codec() {
    KindCodec<T, ?> created = codec;
    if (created == null) {
      created = newCodec.get();
      codec = created;
    }
    return created;
  }

  /** Whether the state has this object already, apart from its version and times. */
  public boolean isStored(Snapshot state, T object) {
    T stored = state.table(this).get(id.apply(object));
    return stored != null && stored.equals(withMeta.apply(object, meta.apply(stored)));
  }

  /** Restores the type of the table that {@link Snapshot#objects} has, or lacks, for this kind. */
  @SuppressWarnings("unchecked")
  Table<String, T> typed(@Nullable Table<String, ?> table) {
    return table == null ? Table.empty() : (Table<String, T>) table;
  }

  /** Omits an empty table, so that a state is the same whether it was replayed or loaded. */
  void setTable(Table.Builder<StoredKind<?>, Table<String, ?>> objects, Table<String, T> table) {
    if (table.isEmpty()) {
      objects.remove(this);
    } else {
      objects.put(this, table);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }

  /** Unlike the identity hash, this gives a table of kinds the same order in every process. */
  @Override
  public int hashCode() {
    return type.getName().hashCode();
  }

  @Override
  public String toString() {
    return type.getSimpleName();
  }
}
