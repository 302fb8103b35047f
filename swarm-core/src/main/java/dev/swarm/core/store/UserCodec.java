package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.User;
import dev.swarm.core.model.UserAccess;
import dev.swarm.log.v1.UserAccessRecord;
import dev.swarm.log.v1.UserRecord;
import java.time.Instant;
import java.util.Optional;

/** Converts users and the setting for user access to and from their Raft log records. */
final class UserCodec {
  private UserCodec() {}

  static UserRecord encode(User user) {
    UserRecord.Builder record = UserRecord.newBuilder();
    user.renewal()
        .ifPresent(last ->
            record
                .setRenewedEpochMillis(last.at().toEpochMilli())
                .setPreviousKeyDigest(last.previousKeyDigest())
                .setPreviousUntilEpochMillis(last.previousUntil().toEpochMilli()));
    return record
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
        record.getRequestId(),
        record.getPreviousKeyDigest().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new User.Renewal(
                    Instant.ofEpochMilli(record.getRenewedEpochMillis()),
                    record.getPreviousKeyDigest(),
                    Instant.ofEpochMilli(record.getPreviousUntilEpochMillis()))));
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
