package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Groups the IDs of the recorded volumes and their writers.
 *
 * @param byName the copies of each volume name
 * @param byNode the copies on each node
 * @param writers the writers of each copy
 */
public record VolumeIndex(
    Table<String, Table<String, String>> byName,
    Table<NodeId, Table<String, String>> byNode,
    Table<String, Table<String, String>> writers) {

  static final VolumeIndex EMPTY = new VolumeIndex(Table.empty(), Table.empty(), Table.empty());

  VolumeIndex afterCopy(@Nullable NodeVolume old, @Nullable NodeVolume made) {
    return new VolumeIndex(
        regroup(byName, old, made, NodeVolume::name, NodeVolume::id),
        regroup(byNode, old, made, NodeVolume::node, NodeVolume::id),
        writers);
  }

  VolumeIndex afterWriter(@Nullable VolumeWriter old, @Nullable VolumeWriter made) {
    return new VolumeIndex(
        byName, byNode, regroup(writers, old, made, VolumeWriter::copyId, VolumeWriter::id));
  }

  private static <G, T> Table<G, Table<String, String>> regroup(
      Table<G, Table<String, String>> groups,
      @Nullable T old,
      @Nullable T made,
      Function<T, G> group,
      Function<T, String> id) {
    GroupedTableBuilder<G, String, String> edit = new GroupedTableBuilder<>(groups);
    if (old != null) {
      edit.remove(group.apply(old), id.apply(old));
    }
    if (made != null) {
      String key = id.apply(made);
      edit.put(group.apply(made), key, key);
    }
    return edit.build();
  }

  /** Returns the objects of one group, sorted by ID. */
  public static <G, T> List<T> members(
      Table<G, Table<String, String>> groups, G group, Table<String, T> objects) {
    return groups.getOrDefault(group, Table.empty()).keys().stream()
        .sorted()
        .flatMap(id -> objects.find(id).stream())
        .toList();
  }
}
