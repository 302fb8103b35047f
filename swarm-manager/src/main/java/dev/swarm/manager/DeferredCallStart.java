package dev.swarm.manager;

import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Starts an in-process call at its first event, usually the client's request for a response.
 *
 * <p>gRPC's in-process transport holds one lock while it starts any call, and needs the same lock
 * to close one. A handler that started there would deadlock with every thread that closes a call
 * while it holds one of the handler's locks. Events are delivered without the transport's lock.
 */
final class DeferredCallStart implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new ForwardingServerCallListener<>() {
      private ServerCall.@Nullable Listener<Q> started; // gRPC serializes a call's events

      @Override
      protected ServerCall.Listener<Q> delegate() {
        if (started == null) {
          // If the handler throws, gRPC closes the call, and that event must not start it again.
          started = new ServerCall.Listener<>() {};
          started = next.startCall(call, headers);
        }
        return started;
      }

      @Override
      public void onCancel() {
        if (started != null) {
          started.onCancel();
        }
      }
    };
  }
}
