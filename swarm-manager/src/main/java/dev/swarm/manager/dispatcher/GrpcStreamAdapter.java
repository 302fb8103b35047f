package dev.swarm.manager.dispatcher;

import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.StreamReceiver;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adapts a server-streaming gRPC call to a {@link StreamReceiver}, until either side closes it. */
final class GrpcStreamAdapter<T> implements StreamReceiver<T> {
  private final ServerCallStreamObserver<T> call;
  private boolean over; // guarded by this
  private Cancellable cancel = () -> {}; // guarded by this

  private GrpcStreamAdapter(ServerCallStreamObserver<T> call) {
    this.call = call;
  }

  static <T, S extends Cancellable> void stream(
      StreamObserver<T> out, Function<StreamReceiver<T>, S> open) {
    stream(out, open, _ -> {});
  }

  /**
   * Opens a dispatcher stream and connects it to the gRPC call, with flow control.
   *
   * @param resume called whenever the call becomes writable again
   */
  static <T, S extends Cancellable> void stream(
      StreamObserver<T> out, Function<StreamReceiver<T>, S> open, Consumer<S> resume) {
    ServerCallStreamObserver<T> call = (ServerCallStreamObserver<T>) out;
    GrpcStreamAdapter<T> receiver = new GrpcStreamAdapter<>(call);
    AtomicReference<@Nullable S> opened = new AtomicReference<>();
    call.setOnCancelHandler(receiver::cancelled);
    call.setOnReadyHandler(
        () -> {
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
      call.onNext(message);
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
