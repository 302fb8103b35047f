package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.User;
import dev.swarm.core.model.UserAccess;
import dev.swarm.log.v1.UserAccessRecord;
import dev.swarm.log.v1.UserRecord;
import java.time.Instant;

/** Converts users and the setting for user access to and from their Raft log records. */
final class UserCodec {
  private UserCodec() {}

  static UserRecord encode(User user) {
    return UserRecord.newBuilder()
        .setSpec(user.spec())
        .setVersion(user.meta().version())
        .setCreatedEpochMillis(user.meta().createdAtMillis())
        .setUpdatedEpochMillis(user.meta().updatedAtMillis())
        .setUntilEpochMillis(user.until().toEpochMilli())
        .setKeyDigest(user.keyDigest())
        .setRequestId(user.requestId())
        .build();
  }

  static User decode(UserRecord record) {
    return new User(
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        record.getSpec(),
        Instant.ofEpochMilli(record.getUntilEpochMillis()),
        record.getKeyDigest(),
        record.getRequestId());
  }

  static UserAccessRecord encode(UserAccess access) {
    return UserAccessRecord.newBuilder()
        .setSpec(access.spec())
        .setVersion(access.meta().version())
        .setCreatedEpochMillis(access.meta().createdAtMillis())
        .setUpdatedEpochMillis(access.meta().updatedAtMillis())
        .setCaCertificate(access.caCertificate())
        .setCaKey(access.caKey())
        .build();
  }

  static UserAccess decode(UserAccessRecord record) {
    return new UserAccess(
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        record.getSpec(),
        record.getCaCertificate(),
        record.getCaKey());
  }
}
