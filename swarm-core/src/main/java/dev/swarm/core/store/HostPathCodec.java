package dev.swarm.core.store;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.log.v1.HostPathRecord;

/** Converts a {@link HostPath} to and from protobuf. */
final class HostPathCodec {
  private HostPathCodec() {}

  static HostPathRecord encode(HostPath stored) {
    return HostPathRecord.newBuilder()
        .setVersion(stored.meta().version())
        .setCreatedEpochMillis(stored.meta().createdAtMillis())
        .setUpdatedEpochMillis(stored.meta().updatedAtMillis())
        .setState(stored.state())
        .build();
  }

  static HostPath decode(HostPathRecord wire) {
    return new HostPath(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getState());
  }
}
