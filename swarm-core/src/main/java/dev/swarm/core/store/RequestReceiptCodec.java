package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.RequestReceipt;
import dev.swarm.log.v1.RequestReceiptRecord;

/** Converts a {@link RequestReceipt} to and from protobuf. */
final class RequestReceiptCodec {
  private RequestReceiptCodec() {}

  static RequestReceiptRecord encode(RequestReceipt receipt) {
    return RequestReceiptRecord.newBuilder()
        .setRequestId(receipt.id())
        .setVersion(receipt.meta().version())
        .setCreatedEpochMillis(receipt.meta().createdAtMillis())
        .setUpdatedEpochMillis(receipt.meta().updatedAtMillis())
        .build();
  }

  static RequestReceipt decode(RequestReceiptRecord wire) {
    return new RequestReceipt(
        wire.getRequestId(),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()));
  }
}
