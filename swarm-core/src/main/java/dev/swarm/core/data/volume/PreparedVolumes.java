package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeUsers;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.VolumeDescription;
import java.util.List;

/**
 * Finds the volumes that were created on a node with a driver or a device, as by {@code docker
 * volume create --opt}, and that a service mounts by name alone. On a node without such a volume,
 * the engine would create an empty local one.
 */
record PreparedVolumes(Snapshot snapshot, Service service) {
  private static final TableIndex<Node, String> NODES_BY_VOLUME =
      TableIndex.byEach(node ->
          node.description().getEngine().getVolumesList().stream()
              .filter(volume -> Storage.of(volume) != Storage.NONE)
              .map(VolumeDescription::getName)
              .distinct()
              .toList());

  /** Whether the mount does not say how to create its volume. */
  static boolean isPlain(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return Storage.isLocal(mount) && driver.getOptionsCount() == 0;
  }

  /**
   * Whether the slot's task would miss the volume's data on a node that lacks the volume.
   *
   * @param source the volume's name with the slot's templates expanded
   * @param name the volume's name on that node
   */
  boolean needsExisting(Slot slot, String source, String name) {
    List<Node> holders =
        snapshot
            .nodes()
            .in(NODES_BY_VOLUME, name)
            .filter(node -> !node.isDrainedWithoutData())
            .toList();
    if (holders.stream().anyMatch(node -> isShared(node, name))) {
      return !mayLeaveData(slot, source);
    }
    // A per-node volume may be on a special disk of only some nodes. Once a task has written a
    // single volume, VolumeRule keeps its users with that copy.
    return !holders.isEmpty()
        && Volumes.isSingle(snapshot, name)
        && Volumes.named(snapshot, name).stream().noneMatch(NodeVolume::isLatest);
  }

  private static boolean isShared(Node node, String name) {
    return Storage.isShared(node.description(), name)
        || node.description().getEngine().getSharedBoundVolumesList().contains(name);
  }

  /**
   * Whether the replica has written the volume on a node that it may still use, and waits only a
   * limited time for that node. A finite {@code --reschedule-after}, from the service or from the
   * swarm's default, lets it start elsewhere without the data.
   */
  private boolean mayLeaveData(Slot slot, String source) {
    if (!(slot instanceof Slot.Replica(int replica))
        || VolumeRule.delay(snapshot, service, Storage.LOCAL).equals(RescheduleDelay.NEVER)) {
      return false;
    }
    return snapshot
        .table(StoredKinds.VOLUME_WRITERS)
        .find(VolumeWriter.id(service.name(), replica, source))
        .flatMap(writer -> snapshot.nodes().find(writer.node()))
        .filter(node -> VolumeUsers.admits(service, node))
        .isPresent();
  }
}
