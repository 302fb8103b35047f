package dev.swarm.cli.daemon.api;

import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeResponse;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumeTransferStarted;
import dev.swarm.v1.VolumesGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A Volumes service that records its requests and gives prepared answers. */
final class FakeVolumes extends VolumesGrpc.VolumesImplBase {
  /** The next answers: a response, or a {@link Status} to fail with. A transfer takes only that. */
  final Queue<Object> answers = new ConcurrentLinkedQueue<>();

  /** The complete archive of an import. Fails if the client ended the import early. */
  final CompletableFuture<byte[]> imported = new CompletableFuture<>();

  volatile byte[] archive = new byte[0];
  volatile List<String> writers = List.of();

  /** Whether a transfer fails after all of its data. */
  volatile boolean failsAtEnd;

  /** The status of that failure. */
  volatile Status failure = Status.ABORTED.withDescription("the node disconnected");

  private final Queue<Object> requests;

  FakeVolumes(Queue<Object> requests) {
    this.requests = requests;
  }

  private <T> void answer(Object request, Class<T> type, StreamObserver<T> to) {
    requests.add(request);
    Object answer = answers.poll();
    if (type.isInstance(answer)) {
      to.onNext(type.cast(answer));
      to.onCompleted();
    } else {
      to.onError((answer instanceof Status status ? status : Status.NOT_FOUND).asException());
    }
  }

  @Override
  public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> to) {
    answer(request, ListVolumesResponse.class, to);
  }

  @Override
  public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> to) {
    answer(request, RemoveVolumeResponse.class, to);
  }

  @Override
  public void resolveVolume(
      ResolveVolumeRequest request, StreamObserver<ResolveVolumeResponse> to) {
    answer(request, ResolveVolumeResponse.class, to);
  }

  @Override
  public void moveVolume(MoveVolumeRequest request, StreamObserver<VolumeMove> to) {
    answer(request, VolumeMove.class, to);
  }

  @Override
  public void getVolumeMove(VolumeReference request, StreamObserver<VolumeMove> to) {
    answer(request, VolumeMove.class, to);
  }

  @Override
  public void cancelVolumeMove(VolumeReference request, StreamObserver<VolumeMove> to) {
    answer(request, VolumeMove.class, to);
  }

  @Override
  public StreamObserver<VolumeFrame> exportVolume(StreamObserver<VolumeFrame> to) {
    return transfer(to);
  }

  @Override
  public StreamObserver<VolumeFrame> importVolume(StreamObserver<VolumeFrame> to) {
    return transfer(to);
  }

  private StreamObserver<VolumeFrame> transfer(StreamObserver<VolumeFrame> to) {
    // Without a handler, an acknowledgement that races with a cancellation throws.
    ((ServerCallStreamObserver<VolumeFrame>) to).setOnCancelHandler(() -> {});
    VolumeStream stream = new VolumeStream(to::onNext);
    Thread.startVirtualThread(() -> {
      try {
        to.onError(serve(stream).asException());
      } catch (IOException e) {
        imported.completeExceptionally(e);
      }
    });
    return new StreamObserver<>() {
      @Override
      public void onNext(VolumeFrame frame) {
        stream.next(frame);
      }

      @Override
      public void onError(Throwable cause) {
        stream.closed("cancelled");
      }

      @Override
      public void onCompleted() {
        stream.closed("completed");
      }
    };
  }

  /** Returns the status that ends the call. A client ignores it after the last frame. */
  private Status serve(VolumeStream stream) throws IOException {
    VolumeFrame first = stream.receive(KindCase.EXPORT_REQUEST, KindCase.IMPORT_REQUEST);
    requests.add(first);
    if (answers.poll() instanceof Status rejection) {
      return rejection;
    }
    stream.send(
        VolumeFrame.newBuilder()
            .setStarted(VolumeTransferStarted.newBuilder().addAllWriters(writers))
            .build());
    if (first.hasExportRequest()) {
      OutputStream out = stream.output();
      out.write(archive);
      out.flush();
    } else {
      imported.complete(stream.input().readAllBytes());
    }
    if (!failsAtEnd) {
      stream.send(first.hasExportRequest() ? VolumeProtocol.END : VolumeProtocol.DONE);
    }
    return failure;
  }
}
