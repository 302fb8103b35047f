package dev.swarm.core.store;

import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Meta;
import dev.swarm.log.v1.AlertReceiverRecord;

/** Converts an {@link AlertReceiver} to and from protobuf. */
final class AlertReceiverCodec {
  private AlertReceiverCodec() {}

  static AlertReceiverRecord encode(AlertReceiver receiver) {
    return AlertReceiverRecord.newBuilder()
        .setVersion(receiver.meta().version())
        .setCreatedEpochMillis(receiver.meta().createdAtMillis())
        .setUpdatedEpochMillis(receiver.meta().updatedAtMillis())
        .setInfo(receiver.info())
        .build();
  }

  static AlertReceiver decode(AlertReceiverRecord wire) {
    return new AlertReceiver(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getInfo());
  }
}
