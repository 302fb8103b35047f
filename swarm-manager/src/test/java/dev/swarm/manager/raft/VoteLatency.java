package dev.swarm.manager.raft;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Delays Raft vote requests and their replies, as a slow link does. */
final class VoteLatency implements ClientInterceptor {
  private volatile int millis;

  void set(int oneWayMillis) {
    millis = oneWayMillis;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    if (millis == 0 || !"RequestVote".equals(method.getBareMethodName())) {
      return call;
    }
    Executor later =
        CompletableFuture.delayedExecutor(
            millis, TimeUnit.MILLISECONDS, Thread::startVirtualThread);
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                later.execute(() -> listener.onClose(status, trailers));
              }
            },
            headers);
      }

      @Override
      public void halfClose() {
        later.execute(call::halfClose);
      }
    };
  }
}
