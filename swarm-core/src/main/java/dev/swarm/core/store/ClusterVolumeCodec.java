package dev.swarm.core.store;

import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.log.v1.ClusterVolumeRecord;

/** Converts a {@link ClusterVolume} to and from protobuf. */
final class ClusterVolumeCodec {
  private ClusterVolumeCodec() {}

  static ClusterVolumeRecord encode(ClusterVolume volume) {
    return ClusterVolumeRecord.newBuilder()
        .setMeta(ToWire.meta(volume.meta()))
        .setState(volume.state())
        .build();
  }

  static ClusterVolume decode(ClusterVolumeRecord wire) {
    return new ClusterVolume(FromWire.meta(wire.getMeta()), wire.getState());
  }
}
