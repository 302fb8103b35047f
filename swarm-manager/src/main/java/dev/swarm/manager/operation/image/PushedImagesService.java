package dev.swarm.manager.operation.image;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ListPushedImagesRequest;
import dev.swarm.v1.PushedImageList;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.RemovePushedImageRequest;
import dev.swarm.v1.WriteLayerRequest;
import dev.swarm.v1.WriteLayerResponse;
import io.grpc.stub.StreamObserver;
import java.util.Map;

/** Serves the clients' requests about pushed images, and the nodes' downloads. */
public final class PushedImagesService extends PushedImagesGrpc.PushedImagesImplBase {
  private static final String PUSH = "push the image";

  private final ImageStorage storage;
  private final Requests requests;

  public PushedImagesService(ImageStorage storage, Requests requests) {
    this.storage = storage;
    this.requests = requests;
  }

  @Override
  public void beginPush(BeginPushRequest request, StreamObserver<BeginPushResponse> observer) {
    Permissions caller = Replies.caller();
    Replies.answer(
        storage.call(
            PUSH,
            () -> {
              Refuse.ifPresent(
                  PushControl.refusal(requests.snapshot(), request.getStack(), request.getName()));
              return storage.open().pushes().begin(request, caller);
            }),
        observer);
  }

  @Override
  public void writeLayer(WriteLayerRequest request, StreamObserver<WriteLayerResponse> observer) {
    Replies.answer(storage.call(PUSH, () -> storage.open().pushes().write(request)), observer);
  }

  @Override
  public void finishPush(FinishPushRequest request, StreamObserver<FinishPushResponse> observer) {
    Permissions caller = Replies.caller();
    Replies.answer(
        storage.call(PUSH, () -> storage.open().pushes().finish(request, caller)), observer);
  }

  @Override
  public void listPushedImages(
      ListPushedImagesRequest request, StreamObserver<PushedImageList> observer) {
    Replies.answer(
        requests
            .read()
            .thenCompose(state ->
                storage.call(
                    "list the pushed images",
                    () ->
                        PushControl.list(
                            state,
                            request.getStack(),
                            storage.hasImages()
                                ? storage.open().quorum().copies().counts()
                                : Map.of()))),
        observer);
  }

  @Override
  public void removePushedImage(
      RemovePushedImageRequest request, StreamObserver<PushedImageList> observer) {
    Replies.answer(requests.submit(Replies.caller().guard(PushControl.remove(request))), observer);
  }

  @Override
  public void getBlob(GetBlobRequest request, StreamObserver<BlobChunk> observer) {
    Replies.answer(storage.read(Caller.currentNode(), request), observer);
  }

  @Override
  public void exportBlob(GetBlobRequest request, StreamObserver<BlobChunk> observer) {
    Replies.answer(storage.export(request), observer);
  }
}
