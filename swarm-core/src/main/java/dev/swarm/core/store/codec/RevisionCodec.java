package dev.swarm.core.store.codec;

import dev.swarm.core.store.Change;
import dev.swarm.log.v1.SetDataVersion;
import dev.swarm.log.v1.StackRevisionChange;
import dev.swarm.v1.StackRevision;

/** Encodes and decodes the changes to stack revisions and to secret and config versions. */
final class RevisionCodec {
  private RevisionCodec() {}

  static StackRevisionChange encode(Change.PutStackRevision put) {
    return StackRevisionChange.newBuilder().setRevision(put.revision()).build();
  }

  static StackRevisionChange encode(Change.RemoveStackRevision remove) {
    return StackRevisionChange.newBuilder()
        .setRevision(StackRevision.newBuilder().setStack(remove.stack()).setNumber(remove.number()))
        .setRemove(true)
        .build();
  }

  static SetDataVersion encode(Change.SetDataVersion set) {
    return SetDataVersion.newBuilder()
        .setKind(set.kind())
        .setId(set.id())
        .setVersion(set.version())
        .build();
  }

  static Change decode(StackRevisionChange wire) {
    StackRevision revision = wire.getRevision();
    return wire.getRemove()
        ? new Change.RemoveStackRevision(revision.getStack(), revision.getNumber())
        : new Change.PutStackRevision(revision);
  }

  static Change decode(SetDataVersion wire) {
    return new Change.SetDataVersion(wire.getKind(), wire.getId(), wire.getVersion());
  }
}
