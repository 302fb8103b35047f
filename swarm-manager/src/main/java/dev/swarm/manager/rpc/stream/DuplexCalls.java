package dev.swarm.manager.rpc.stream;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.StreamReceiver;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Function;

/** Delivers the messages of two-way streams on an event loop. */
public final class DuplexCalls {
  /** Each request for messages wakes the connection's thread. */
  private static final int BATCH = 4;

  private DuplexCalls() {}

  /** Accepts a stream from an agent in this JVM. The result is thread-safe. */
  public static <I, O> StreamReceiver<I> acceptLocal(
      EventLoop events,
      StreamReceiver<O> receiver,
      Function<StreamPeer<O>, StreamReceiver<I>> open) {
    StreamReceiver<I> stream =
        open.apply(
            new StreamPeer<>() {
              @Override
              public void send(O message) {
                receiver.next(message);
              }

              @Override
              public void close(Status status) {
                receiver.closed(Optional.ofNullable(status.getDescription()).orElse(""));
              }
            });
    return new StreamReceiver<>() {
      @Override
      public void next(I message) {
        events.execute(() -> stream.next(message));
      }

      @Override
      public void closed(String cause) {
        events.execute(() -> stream.closed(cause));
      }
    };
  }

  /** Accepts a gRPC call. The receiver and the peer are confined to {@code events}. */
  public static <I, O> StreamObserver<I> accept(
      EventLoop events, StreamObserver<O> out, Function<StreamPeer<O>, StreamReceiver<I>> open) {
    ServerCallStreamObserver<O> call = (ServerCallStreamObserver<O>) out;
    GrpcPeer<O> peer = new GrpcPeer<>(call);
    StreamReceiver<I> receiver = open.apply(peer);
    Runnable ended = () -> events.execute(() -> receiver.closed("the stream ended early"));
    call.disableAutoRequest();
    call.setOnReadyHandler(() -> events.execute(peer::readIfWritable));
    call.setOnCancelHandler(ended);
    call.request(1);
    return new StreamObserver<>() {
      @Override
      public void onNext(I message) {
        events.execute(() -> {
          receiver.next(message);
          peer.readNext();
        });
      }

      @Override
      public void onError(Throwable error) {
        ended.run();
      }

      @Override
      public void onCompleted() {
        ended.run();
      }
    };
  }

  /**
   * Reads a few messages at a time, and only while the call is writable. Otherwise a peer that
   * sends acknowledgements without reading could fill the leader's memory. Confined to the event
   * loop.
   */
  private static final class GrpcPeer<O> implements StreamPeer<O> {
    private final ServerCallStreamObserver<O> call;
    private int requested = 1;
    private boolean closed;

    GrpcPeer(ServerCallStreamObserver<O> call) {
      this.call = call;
    }

    void readNext() {
      requested--;
      readIfWritable();
    }

    void readIfWritable() {
      if (requested == 0 && !closed && call.isReady()) {
        requested = BATCH;
        call.request(BATCH);
      }
    }

    @Override
    public void send(O message) {
      if (!closed) {
        call.onNext(message);
      }
    }

    @Override
    public void close(Status status) {
      if (closed) {
        return;
      }
      closed = true;
      if (status.isOk()) {
        call.onCompleted();
      } else {
        call.onError(status.asRuntimeException());
      }
    }
  }
}
