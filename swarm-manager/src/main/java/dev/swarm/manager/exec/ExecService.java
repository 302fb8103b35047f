package dev.swarm.manager.exec;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.StreamReceiver;
import dev.swarm.manager.tls.Caller;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** Implements the Exec gRPC service. Callers are identified by their certificates. */
public final class ExecService extends ExecGrpc.ExecImplBase {
  private final ExecBroker broker;

  public ExecService(ExecBroker broker) {
    this.broker = broker;
  }

  @Override
  public StreamObserver<ExecInput> run(StreamObserver<ExecOutput> out) {
    NodeId manager = Caller.currentNode();
    return accept(out, peer -> broker.client(manager, peer));
  }

  @Override
  public StreamObserver<ExecOutput> attach(StreamObserver<ExecInput> out) {
    NodeId node = Caller.currentNode();
    return accept(out, peer -> broker.agent(node, peer));
  }

  private <I, O> StreamObserver<I> accept(
      StreamObserver<O> out, Function<ExecPeer<O>, StreamReceiver<I>> open) {
    EventLoop events = broker.events();
    ServerCallStreamObserver<O> call = (ServerCallStreamObserver<O>) out;
    GrpcPeer<O> peer = new GrpcPeer<>(call);
    StreamReceiver<I> receiver = open.apply(peer);
    Runnable ended = () -> events.execute(() -> receiver.closed("the exec stream ended early"));
    call.disableAutoRequest();
    call.setOnReadyHandler(() -> events.execute(peer::readIfWritable));
    call.setOnCancelHandler(ended);
    call.request(1);
    return new StreamObserver<>() {
      @Override
      public void onNext(I message) {
        events.execute(
            () -> {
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
   * Reads one message at a time, and only while the call is writable. Otherwise a peer that sends
   * acknowledgements without reading could fill the leader's memory. Confined to the event loop.
   */
  private static final class GrpcPeer<O> implements ExecPeer<O> {
    private final ServerCallStreamObserver<O> call;
    private boolean readPending;
    private boolean closed;

    GrpcPeer(ServerCallStreamObserver<O> call) {
      this.call = call;
    }

    void readNext() {
      readPending = true;
      readIfWritable();
    }

    void readIfWritable() {
      if (readPending && !closed && call.isReady()) {
        readPending = false;
        call.request(1);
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
