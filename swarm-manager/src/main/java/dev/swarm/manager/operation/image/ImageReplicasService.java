package dev.swarm.manager.operation.image;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HoldImageRequest;
import dev.swarm.v1.HoldImageResponse;
import dev.swarm.v1.ImageReplicasGrpc;
import dev.swarm.v1.ListStoredImagesRequest;
import dev.swarm.v1.StoredImages;
import io.grpc.stub.StreamObserver;

/** Serves this manager's copies of pushed images to the other managers. */
public final class ImageReplicasService extends ImageReplicasGrpc.ImageReplicasImplBase {
  private final ImageStorage storage;

  public ImageReplicasService(ImageStorage storage) {
    this.storage = storage;
  }

  @Override
  public void getStoredBlob(GetBlobRequest request, StreamObserver<BlobChunk> observer) {
    Replies.answer(
        storage.call(
            "read the blob",
            () ->
                storage
                    .readOwn(request)
                    .orElseThrow(
                        () -> new RejectedException(Refuse.notFound("blob", request.getDigest())))),
        observer);
  }

  @Override
  public void holdImage(HoldImageRequest request, StreamObserver<HoldImageResponse> observer) {
    Replies.answer(
        storage.call(
            "copy the image",
            () -> {
              Refuse.ifPresent(
                  Checks.refuseIf(
                      !ImageReplica.digests(request.getContent()).allMatch(PushProtocol::isDigest),
                      "the image has an invalid digest"));
              ImageReplica replica = storage.open().replica();
              replica.lease(request);
              storage.reconcile();
              replica.copy(request.getContent());
              return HoldImageResponse.getDefaultInstance();
            }),
        observer);
  }

  @Override
  public void listStoredImages(
      ListStoredImagesRequest request, StreamObserver<StoredImages> observer) {
    Replies.answer(
        storage.call("list the images", () -> storage.open().replica().stored()), observer);
  }
}
