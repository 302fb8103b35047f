package dev.swarm.manager.raft.members;

import dev.swarm.host.grpc.GrpcStatusText;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Proxies one gRPC call to the leader, with flow control in both directions. The deadline and
 * cancellation follow the caller's context.
 */
final class GrpcCallProxy<Q, R> {
  /** With gRPC's 32 KiB, each message would wait until the previous one is on the wire. */
  private static final int BULK_QUEUE_BYTES = 512 << 10;

  private final ServerCall<Q, R> caller;
  private final ClientCall<Q, R> leader;
  private final Object lock = new Object();
  private boolean requestsWait; // guarded by lock
  private boolean responsesWait; // guarded by lock

  private volatile boolean endedByLeader;

  private GrpcCallProxy(ServerCall<Q, R> caller, Channel leader, CallOptions options) {
    this.caller = caller;
    this.leader =
        leader.newCall(
            caller.getMethodDescriptor(), options.withStreamTracerFactory(new TrailerDetector()));
  }

  static <Q, R> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call, Metadata headers, Channel leader, boolean isBulk) {
    CallOptions options = CallOptions.DEFAULT;
    if (isBulk) {
      options = options.withOnReadyThreshold(BULK_QUEUE_BYTES);
      call.setOnReadyThreshold(BULK_QUEUE_BYTES);
    }
    GrpcCallProxy<Q, R> grpcCallProxy = new GrpcCallProxy<>(call, leader, options);
    grpcCallProxy.leader.start(grpcCallProxy.new ResponseForwarder(), headers);
    grpcCallProxy.leader.request(1);
    call.request(1);
    return grpcCallProxy.new RequestForwarder();
  }

  /**
   * Only trailers tell the leader's own status from one that gRPC made up for a lost connection.
   */
  private final class TrailerDetector extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void inboundTrailers(Metadata trailers) {
          endedByLeader = true;
        }
      };
    }
  }

  private final class RequestForwarder extends ServerCall.Listener<Q> {
    @Override
    public void onMessage(Q message) {
      leader.sendMessage(message);
      boolean more;
      synchronized (lock) {
        more = leader.isReady();
        requestsWait = !more;
      }
      if (more) {
        caller.request(1);
      }
    }

    @Override
    public void onHalfClose() {
      leader.halfClose();
    }

    @Override
    public void onCancel() {
      leader.cancel(
          "the client cancelled the call that this manager forwarded to the leader", null);
    }

    @Override
    public void onReady() {
      boolean more;
      synchronized (lock) {
        more = responsesWait;
        responsesWait = false;
      }
      if (more) {
        leader.request(1);
      }
    }
  }

  private final class ResponseForwarder extends ClientCall.Listener<R> {
    @Override
    public void onHeaders(Metadata headers) {
      caller.sendHeaders(headers);
    }

    @Override
    public void onMessage(R message) {
      caller.sendMessage(message);
      boolean more;
      synchronized (lock) {
        more = caller.isReady();
        responsesWait = !more;
      }
      if (more) {
        leader.request(1);
      }
    }

    @Override
    public void onReady() {
      boolean more;
      synchronized (lock) {
        more = requestsWait;
        requestsWait = false;
      }
      if (more) {
        caller.request(1);
      }
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
      boolean lost = status.getCode() == Status.Code.UNAVAILABLE && !endedByLeader;
      caller.close(
          lost ? status.withDescription(LeaderGate.LEADER_LOST + cause(status)) : status,
          trailers == null ? new Metadata() : trailers);
    }

    /** Without a cause, the description only says that the channel was closed. */
    private static String cause(Status status) {
      return status.getCause() == null ? "" : " (" + GrpcStatusText.of(status) + ")";
    }
  }
}
