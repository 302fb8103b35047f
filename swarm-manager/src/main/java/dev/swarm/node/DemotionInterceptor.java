package dev.swarm.node;

import dev.swarm.manager.rpc.tls.Authority;
import dev.swarm.worker.api.LocalNodeStatus;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * A gRPC client interceptor that recognizes the leader's error for calls from a demoted or removed
 * manager. It notifies this node, and gives the caller the "not a manager" error instead.
 */
final class DemotionInterceptor implements ClientInterceptor {
  private final Runnable noticed;

  /** Calls {@code noticed} on a gRPC thread after a demotion. The callback must not block. */
  DemotionInterceptor(Runnable noticed) {
    this.noticed = noticed;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(translate(status), trailers);
              }
            },
            headers);
      }
    };
  }

  private Status translate(Status status) {
    if (!Authority.NONE_ANY_MORE.equals(status.getDescription())) {
      return status;
    }
    noticed.run();
    return Status.UNAVAILABLE.withDescription(LocalNodeStatus.NOT_A_MANAGER);
  }
}
