package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiCaller;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Makes every call on behalf of one user. Streams and retries start their calls in a gRPC context
 * of their own, where a call would otherwise have the manager's privileges.
 */
final class CallerChannel extends Channel {
  private final Channel leader;
  private final ApiCaller caller;

  CallerChannel(Channel leader, ApiCaller caller) {
    this.leader = leader;
    this.caller = caller;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    Context context = caller.context();
    Context previous = context.attach();
    try {
      return new SimpleForwardingClientCall<>(leader.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          context.run(() -> super.start(listener, headers));
        }
      };
    } finally {
      context.detach(previous);
    }
  }

  @Override
  public String authority() {
    return leader.authority();
  }
}
