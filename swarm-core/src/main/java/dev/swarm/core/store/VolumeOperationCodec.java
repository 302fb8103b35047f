package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.log.v1.VolumeOperationRecord;
import java.util.List;

/** Converts volume moves and exports to and from their Raft log records. */
final class VolumeOperationCodec {
  private VolumeOperationCodec() {}

  static VolumeOperationRecord encode(VolumeOperation operation) {
    return VolumeOperationRecord.newBuilder()
        .setId(operation.id())
        .setVersion(operation.meta().version())
        .setCreatedEpochMillis(operation.meta().createdAtMillis())
        .setUpdatedEpochMillis(operation.meta().updatedAtMillis())
        .addAllVolumes(operation.volumes())
        .setSourceNodeId(operation.source().value())
        .setDestinationNodeId(operation.destination().value())
        .setPhase(VolumeOperationRecord.Phase.valueOf(operation.phase().name()))
        .setAttempt(operation.attempt())
        .setMessage(operation.message())
        .build();
  }

  static VolumeOperation decode(VolumeOperationRecord record) {
    return new VolumeOperation(
        record.getId(),
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        List.copyOf(record.getVolumesList()),
        new NodeId(record.getSourceNodeId()),
        new NodeId(record.getDestinationNodeId()),
        VolumeOperation.Phase.valueOf(record.getPhase().name()),
        record.getAttempt(),
        record.getMessage());
  }
}
