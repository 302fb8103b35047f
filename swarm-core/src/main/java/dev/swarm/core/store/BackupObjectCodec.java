package dev.swarm.core.store;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.log.v1.BackupRecord;

/** Converts a {@link BackupObject} to and from protobuf. */
final class BackupObjectCodec {
  private BackupObjectCodec() {}

  static BackupRecord encode(BackupObject object) {
    return BackupRecord.newBuilder()
        .setVersion(object.meta().version())
        .setCreatedEpochMillis(object.meta().createdAtMillis())
        .setUpdatedEpochMillis(object.meta().updatedAtMillis())
        .setData(object.data())
        .build();
  }

  static BackupObject decode(BackupRecord wire) {
    return new BackupObject(
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getData());
  }
}
