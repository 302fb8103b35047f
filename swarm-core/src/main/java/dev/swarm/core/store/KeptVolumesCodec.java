package dev.swarm.core.store;

import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.log.v1.KeptVolumesRecord;

/** Converts {@link KeptVolumes} to and from protobuf. */
final class KeptVolumesCodec {
  private KeptVolumesCodec() {}

  static KeptVolumesRecord encode(KeptVolumes kept) {
    return KeptVolumesRecord.newBuilder()
        .setVersion(kept.meta().version())
        .setCreatedEpochMillis(kept.meta().createdAtMillis())
        .setUpdatedEpochMillis(kept.meta().updatedAtMillis())
        .setState(kept.state())
        .build();
  }

  static KeptVolumes decode(KeptVolumesRecord wire) {
    return new KeptVolumes(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getState());
  }
}
