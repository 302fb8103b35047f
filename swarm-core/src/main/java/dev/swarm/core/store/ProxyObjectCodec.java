package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.log.v1.ProxyRecord;

/** Converts a {@link ProxyObject} to and from protobuf. */
final class ProxyObjectCodec {
  private ProxyObjectCodec() {}

  static ProxyRecord encode(ProxyObject object) {
    return ProxyRecord.newBuilder()
        .setVersion(object.meta().version())
        .setCreatedEpochMillis(object.meta().createdAtMillis())
        .setUpdatedEpochMillis(object.meta().updatedAtMillis())
        .setData(object.data())
        .build();
  }

  static ProxyObject decode(ProxyRecord wire) {
    return new ProxyObject(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getData());
  }
}
