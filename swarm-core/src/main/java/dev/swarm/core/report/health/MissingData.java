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
 * A copy of a volume on which a task started without its latest data. It is reported until the
 * operator runs {@code volume resolve}. If several nodes have the same name, the node's ID is used
 * in place of its name.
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

  /**
   * Whether the task has its earlier data after all, because the volume is on a shared file system.
   * The copy's record does not show that for a volume that is bound to a host directory.
   */
  private static boolean sharesEarlierData(Snapshot state, NodeVolume copy) {
    return state.has(ClusterFeature.DATA_SAFETY)
        && isShared(state, copy, copy.node())
        && (isShared(state, copy, copy.dataLeftOn()) || !state.nodes().contains(copy.dataLeftOn()));
  }

  /**
   * Whether the volume is shared on the node. The node's own report counts too, because after a
   * service's removal no spec says which directory the volume is bound to.
   */
  private static boolean isShared(Snapshot state, NodeVolume copy, NodeId node) {
    return Volumes.isShared(state, copy.name(), node)
        || state.nodes().find(node).stream()
            .map(found -> found.description().getEngine().getSharedBoundVolumesList())
            .anyMatch(names -> names.contains(copy.name()));
  }
}
