package dev.swarm.cli.node.engineapi.routes.image;

import dev.swarm.v1.PushedImagesGrpc.PushedImagesStub;
import dev.swarm.v1.WriteLayerRequest;
import dev.swarm.v1.WriteLayerResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets the leader store one chunk of a layer while the caller decrypts and decompresses the next.
 * Only one chunk is in flight, because the leader needs them in order.
 */
final class PendingWrite implements StreamObserver<WriteLayerResponse> {
  private volatile CompletableFuture<Status> result = CompletableFuture.completedFuture(Status.OK);

  /** Sends a chunk once the leader has stored the previous one. */
  void send(Supplier<PushedImagesStub> leader, WriteLayerRequest chunk) {
    await();
    result = new CompletableFuture<>();
    leader.get().writeLayer(chunk, this); // a stub's deadline starts with its creation
    if (chunk.getLast()) {
      await();
    }
  }

  /** The call's deadline limits the wait. */
  private void await() {
    Status status = result.join();
    if (!status.isOk()) {
      throw status.asRuntimeException();
    }
  }

  @Override
  public void onNext(WriteLayerResponse response) {}

  @Override
  public void onError(Throwable failure) {
    result.complete(Status.fromThrowable(failure));
  }

  @Override
  public void onCompleted() {
    result.complete(Status.OK);
  }
}
