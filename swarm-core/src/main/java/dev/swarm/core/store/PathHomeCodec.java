package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.PathHome;
import dev.swarm.log.v1.PathHomeRecord;

/** Converts a {@link PathHome} to and from protobuf. */
final class PathHomeCodec {
  private PathHomeCodec() {}

  static PathHomeRecord encode(PathHome stored) {
    return PathHomeRecord.newBuilder()
        .setVersion(stored.meta().version())
        .setCreatedEpochMillis(stored.meta().createdAtMillis())
        .setUpdatedEpochMillis(stored.meta().updatedAtMillis())
        .setState(stored.state())
        .build();
  }

  static PathHome decode(PathHomeRecord wire) {
    return new PathHome(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getState());
  }
}
