package dev.swarm.core.report.health;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.Comparator;
import java.util.List;

/**
 * A copy of a volume on which a task started without its latest data, until the operator resolves
 * that. A node that shares its name with another is given by its ID.
 *
 * @param node the name of the node with the copy
 * @param services the services that have written the copy
 * @param dataLeftOn the name of the node that had the latest data; empty if there is none
 * @param outdated whether the task started on older data, rather than without its data
 * @param recoverable whether the copy with the latest data still exists
 */
public record MissingData(
    String volume,
    String node,
    List<String> services,
    String dataLeftOn,
    boolean outdated,
    boolean recoverable) {

  /** Returns all such copies, sorted by volume and node. */
  public static List<MissingData> of(Snapshot state) {
    return state.table(StoredKinds.VOLUMES).stream()
        .filter(copy -> copy.isUnresolved() && !sharesEarlierData(state, copy))
        .map(copy ->
            new MissingData(
                copy.name(),
                NodeNames.argument(state, copy.node()),
                copy.services(),
                NodeNames.argument(state, copy.dataLeftOn()),
                copy.outdated(),
                state.nodes().contains(copy.dataLeftOn())
                    && Volumes.find(state, copy.name(), copy.dataLeftOn()).isPresent()))
        .sorted(Comparator.comparing(MissingData::volume).thenComparing(MissingData::node))
        .toList();
  }

  /** The record does not know that a bound volume's directory is on a shared file system. */
  private static boolean sharesEarlierData(Snapshot state, NodeVolume copy) {
    return state.has(ClusterFeature.DATA_SAFETY)
        && isShared(state, copy, copy.node())
        && (isShared(state, copy, copy.dataLeftOn()) || !state.nodes().contains(copy.dataLeftOn()));
  }

  /** After a service's removal, only the node knows the directory of a bound volume. */
  private static boolean isShared(Snapshot state, NodeVolume copy, NodeId node) {
    return Volumes.isShared(state, copy.name(), node)
        || state.nodes().find(node).stream()
            .map(found -> found.description().getEngine().getSharedBoundVolumesList())
            .anyMatch(names -> names.contains(copy.name()));
  }
}
