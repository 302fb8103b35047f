package dev.swarm.cli.daemon.api.routes;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.core.api.Clock;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.SocketReadsGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the reads of the Control and Watch services to the leader's SocketReads service. */
final class SocketReadsChannels {
  // A worker's calls share the agent's connection, which a manager closes if it carries too many
  // calls or cancellations. A task must not be able to cause that.
  private static final Duration CALL_INTERVAL = Duration.ofMillis(2);
  private static final Duration STREAM_INTERVAL = Duration.ofMillis(25);

  private static final Status UNSUPPORTED =
      Status.UNIMPLEMENTED.withDescription(
          "cannot use the read-only socket: the managers run Docker Engine's swarm mode");

  private final Supplier<Optional<Channel>> managers;
  private final Clock clock;
  private long nextCallNanos; // guarded by this

  SocketReadsChannels(Supplier<Optional<Channel>> managers, Clock clock) {
    this.managers = managers;
    this.clock = clock;
    nextCallNanos = clock.nanoTime();
  }

  /**
   * Returns a channel to the current manager, or fails with 503.
   *
   * @param observer receives OK for each message, and the status with which a call ends
   */
  Channel get(Consumer<Status> observer) {
    return ClientInterceptors.intercept(
        managers
            .get()
            .orElseThrow(
                () -> ApiErrorException.unavailable("this node is not connected to a manager yet")),
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel leader) {
            return call(leader, method, options, observer);
          }
        });
  }

  private <Q, R> ClientCall<Q, R> call(
      Channel leader,
      MethodDescriptor<Q, R> method,
      CallOptions options,
      Consumer<Status> observer) {
    pace(method.getType() == MethodDescriptor.MethodType.UNARY ? CALL_INTERVAL : STREAM_INTERVAL);
    MethodDescriptor<Q, R> read =
        method.toBuilder()
            .setFullMethodName(SocketReadsGrpc.SERVICE_NAME + "/" + method.getBareMethodName())
            .build();
    // The call is the node's own, so it must not name the HTTP request's user.
    Context context = CallingUser.current().isPresent() ? Context.ROOT : Context.current();
    Context previous = context.attach();
    try {
      return new SimpleForwardingClientCall<>(leader.newCall(read, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(observing(listener, observer), headers);
        }
      };
    } finally {
      context.detach(previous);
    }
  }

  private static <R> ClientCall.Listener<R> observing(
      ClientCall.Listener<R> listener, Consumer<Status> observer) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onMessage(R message) {
        super.onMessage(message);
        observer.accept(Status.OK);
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        Status explained = status.getCode() == Status.Code.UNIMPLEMENTED ? UNSUPPORTED : status;
        observer.accept(explained);
        super.onClose(explained, trailers);
      }
    };
  }

  private void pace(Duration interval) {
    long now = clock.nanoTime();
    long wait;
    synchronized (this) {
      wait = Math.max(0, nextCallNanos - now);
      nextCallNanos = now + wait + interval.toNanos();
    }
    LockSupport.parkNanos(wait);
  }
}
