package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.log.v1.DeclarationRecord;

/** Converts a {@link ServiceDeclaration} to and from protobuf. */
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

  static ServiceDeclaration decode(DeclarationRecord wire) {
    return new ServiceDeclaration(
        wire.getServiceId(),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getDeclaration());
  }
}
