package dev.swarm.core.store;

import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.log.v1.DeclarationRecord;
import dev.swarm.log.v1.DeclaredServiceRecord;

/** Converts a {@link ServiceDeclaration} or a {@link DeclaredService} to and from protobuf. */
final class ServiceDeclarationCodec {
  private ServiceDeclarationCodec() {}

  static DeclarationRecord encode(ServiceDeclaration stored) {
    return DeclarationRecord.newBuilder()
        .setServiceId(stored.id())
        .setVersion(stored.meta().version())
        .setCreatedEpochMillis(stored.meta().createdAtMillis())
        .setUpdatedEpochMillis(stored.meta().updatedAtMillis())
        .setDeclaration(stored.declaration())
        .build();
  }

  static DeclaredServiceRecord encode(DeclaredService stored) {
    return DeclaredServiceRecord.newBuilder()
        .setMeta(ToWire.meta(stored.meta()))
        .setDeclarations(stored.declarations())
        .build();
  }

  static ServiceDeclaration decode(DeclarationRecord wire) {
    return new ServiceDeclaration(
        wire.getServiceId(),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getDeclaration());
  }

  static DeclaredService decode(DeclaredServiceRecord wire) {
    return new DeclaredService(FromWire.meta(wire.getMeta()), wire.getDeclarations());
  }
}
