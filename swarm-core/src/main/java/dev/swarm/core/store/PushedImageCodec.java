package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.PushedImage;
import dev.swarm.log.v1.PushedImageRecord;

/** Converts a {@link PushedImage} to and from protobuf. */
final class PushedImageCodec {
  private PushedImageCodec() {}

  static PushedImageRecord encode(PushedImage image) {
    return PushedImageRecord.newBuilder()
        .setStack(image.stack())
        .setName(image.name())
        .setVersion(image.meta().version())
        .setCreatedEpochMillis(image.meta().createdAtMillis())
        .setUpdatedEpochMillis(image.meta().updatedAtMillis())
        .setContent(image.content())
        .setCurrent(image.current())
        .setUnusedSinceEpochMillis(image.unusedSinceMillis())
        .build();
  }

  static PushedImage decode(PushedImageRecord wire) {
    return new PushedImage(
        wire.getStack(),
        wire.getName(),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getContent(),
        wire.getCurrent(),
        wire.getUnusedSinceEpochMillis());
  }
}
