package dev.swarm.cli.e2e.failpoint;

import dev.swarm.v1.RaftMessage;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;

/**
 * The network between a node and one address. A partition loses messages silently, and a crash ends
 * calls at once. Each call is a failpoint, after the callee has acted and before the caller knows.
 */
record Link(Boot from, String address) implements ClientInterceptor {
  /** What gRPC reports, and what an agent recognizes as an unreachable manager. */
  private static final Status RESET =
      Status.UNAVAILABLE
          .withDescription("io exception")
          .withCause(new IOException("Connection reset by peer"));

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Context.CancellableContext context = Context.current().withCancellation();
    Context previous = context.attach();
    try {
      Boot to = from.machine.swarm.at(address).boot();
      return new Call<>(next.newCall(method, options), from, to, method, context);
    } finally {
      context.detach(previous);
    }
  }

  static final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final TrialSwarm swarm;
    private final Boot from;
    private final Boot to;
    private final Context.CancellableContext context;
    private volatile String name;
    private volatile boolean lostMessage;
    private boolean answered;

    private Call(
        ClientCall<Q, R> call,
        Boot from,
        Boot to,
        MethodDescriptor<Q, R> method,
        Context.CancellableContext context) {
      super(call);
      this.from = from;
      this.to = to;
      this.context = context;
      swarm = from.machine.swarm;
      name = String.valueOf(method.getBareMethodName());
    }

    private boolean isPartitioned() {
      return from.machine != to.machine
          && (from.machine.isPartitioned() || to.machine.isPartitioned());
    }

    private boolean delivers() {
      if (isPartitioned() || from.hasCrashed() || to.hasCrashed()) {
        lostMessage = true;
        endIfBroken();
      }
      return !lostMessage;
    }

    void endIfBroken() {
      if (from.hasCrashed() || ((to.hasCrashed() || lostMessage) && !isPartitioned())) {
        context.close();
      }
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      swarm.calls.add(this);
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(R message) {
              if (!answered && delivers()) {
                answered = true;
                swarm.failpoints.answered(from.machine, to.machine, name);
              }
              if (delivers()) {
                super.onMessage(message);
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              boolean arrives = delivers() || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
              swarm.calls.remove(Call.this);
              super.onClose(arrives ? status : RESET, trailers);
              context.close();
            }
          },
          headers);
    }

    @Override
    public void sendMessage(Q message) {
      if (name.equals("AppendEntries") && message instanceof RaftMessage append) {
        name = "AppendEntries with " + Failpoints.describe(append);
      }
      if (delivers()) {
        super.sendMessage(message);
      }
    }

    @Override
    public void halfClose() {
      if (delivers()) {
        super.halfClose();
      }
    }
  }
}
