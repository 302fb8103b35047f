package dev.swarm.cli.sim;

import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.PushedImageList;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.RemovePushedImageRequest;
import io.grpc.stub.StreamObserver;

/** Stores pushed images without blobs. A push's ID is the image's name, a space and its content. */
final class SimPushedImagesService extends PushedImagesGrpc.PushedImagesImplBase {
  private final Requests requests;

  SimPushedImagesService(Requests requests) {
    this.requests = requests;
  }

  @Override
  public void finishPush(FinishPushRequest request, StreamObserver<FinishPushResponse> observer) {
    ImageContent content =
        ImageContent.newBuilder()
            .setManifest(
                ImageBlob.newBuilder()
                    .setDigest("sha256:%064x".formatted(request.getPushId().hashCode())))
            .build();
    Replies.answer(
        requests
            .submit(
                PushControl.store(
                    request.getStack(), request.getPushId().split(" ", 2)[0], content))
            .thenApply(image -> FinishPushResponse.newBuilder().setImage(image).build()),
        observer);
  }

  @Override
  public void removePushedImage(
      RemovePushedImageRequest request, StreamObserver<PushedImageList> observer) {
    Replies.answer(requests.submit(PushControl.remove(request)), observer);
  }
}
