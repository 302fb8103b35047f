package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.log.v1.EventRecord;

/** Converts a {@link StoredEvent} to and from protobuf. */
final class EventCodec {
  private EventCodec() {}

  static EventRecord encode(StoredEvent stored) {
    return EventRecord.newBuilder()
        .setVersion(stored.meta().version())
        .setCreatedEpochMillis(stored.meta().createdAtMillis())
        .setUpdatedEpochMillis(stored.meta().updatedAtMillis())
        .setEvent(stored.event())
        .build();
  }

  static StoredEvent decode(EventRecord wire) {
    return new StoredEvent(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getEvent());
  }
}
