package dev.swarm.core.store;

import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.log.v1.InvitationRecord;
import java.time.Instant;
import java.util.Optional;

/** Converts limited-use join tokens to and from their Raft log records. */
final class JoinTokenCodec {
  private JoinTokenCodec() {}

  static InvitationRecord encode(Invitation invitation) {
    return InvitationRecord.newBuilder()
        .setId(invitation.id())
        .setVersion(invitation.meta().version())
        .setCreatedEpochMillis(invitation.meta().createdAtMillis())
        .setUpdatedEpochMillis(invitation.meta().updatedAtMillis())
        .setRootDigest(invitation.rootDigest())
        .setUntilEpochMillis(invitation.until().map(Instant::toEpochMilli).orElse(0L))
        .setUsesMax(invitation.usesMax())
        .setUses(invitation.uses())
        .setNode(invitation.node())
        .build();
  }

  static Invitation decode(InvitationRecord record) {
    long until = record.getUntilEpochMillis();
    return new Invitation(
        record.getId(),
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        record.getRootDigest(),
        until == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(until)),
        record.getUsesMax(),
        record.getUses(),
        record.getNode());
  }
}
