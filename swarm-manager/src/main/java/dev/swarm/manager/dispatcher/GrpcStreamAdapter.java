package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.StreamReceiver;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adapts a server-streaming gRPC call to a {@link StreamReceiver}, until either side closes it. */
final class GrpcStreamAdapter<T, W> implements StreamReceiver<T> {
  private final ServerCallStreamObserver<W> call;
  private final Function<T, W> encode;
  private boolean over; // guarded by this
  private Cancellable cancel = () -> {}; // guarded by this

  private GrpcStreamAdapter(ServerCallStreamObserver<W> call, Function<T, W> encode) {
    this.call = call;
    this.encode = encode;
  }

  static <T, S extends Cancellable> void stream(
      StreamObserver<T> out, Function<StreamReceiver<T>, S> open) {
    stream(out, Function.identity(), open, _ -> {});
  }

  /**
   * Opens a dispatcher stream and connects it to the gRPC call, with flow control.
   *
   * @param encode converts a message to the call's response type
   * @param resume called whenever the call becomes writable again
   */
  static <T, W, S extends Cancellable> void stream(
      StreamObserver<W> out,
      Function<T, W> encode,
      Function<StreamReceiver<T>, S> open,
      Consumer<S> resume) {
    ServerCallStreamObserver<W> call = (ServerCallStreamObserver<W>) out;
    GrpcStreamAdapter<T, W> receiver = new GrpcStreamAdapter<>(call, encode);
    AtomicReference<@Nullable S> opened = new AtomicReference<>();
    call.setOnCancelHandler(receiver::cancelled);
    call.setOnReadyHandler(() -> {
      S stream = opened.get();
      if (stream != null) {
        resume.accept(stream);
      }
    });
    S stream = open.apply(receiver);
    opened.set(stream);
    receiver.opened(stream);
    resume.accept(stream); // the call may have become writable before the stream was set
  }

  private synchronized void opened(Cancellable stream) {
    cancel = stream;
    if (over) {
      stream.cancel();
    }
  }

  private synchronized void cancelled() {
    over = true;
    cancel.cancel();
  }

  @Override
  public synchronized void next(T message) {
    if (!over) {
      call.onNext(encode.apply(message));
    }
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public synchronized void closed(String cause) {
    if (!over) {
      over = true;
      call.onError(Status.ABORTED.withDescription(cause).asRuntimeException());
    }
  }
}
