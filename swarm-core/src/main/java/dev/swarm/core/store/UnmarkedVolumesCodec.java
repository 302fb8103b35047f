package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.UnmarkedVolumes;
import dev.swarm.log.v1.UnmarkedVolumesRecord;
import java.util.List;

/** Converts {@link UnmarkedVolumes} to and from protobuf. */
final class UnmarkedVolumesCodec {
  private UnmarkedVolumesCodec() {}

  static UnmarkedVolumesRecord encode(UnmarkedVolumes volumes) {
    return UnmarkedVolumesRecord.newBuilder()
        .setVersion(volumes.meta().version())
        .setCreatedEpochMillis(volumes.meta().createdAtMillis())
        .setUpdatedEpochMillis(volumes.meta().updatedAtMillis())
        .setNodeId(volumes.node().value())
        .addAllNames(volumes.names())
        .build();
  }

  static UnmarkedVolumes decode(UnmarkedVolumesRecord wire) {
    return new UnmarkedVolumes(
        new NodeId(wire.getNodeId()),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        List.copyOf(wire.getNamesList()));
  }
}
