package dev.swarm.host.tls;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A call over the network that leaves nothing in the application's threads. */
public final class BorrowedThreadCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
  /** Makes every call of a channel such a call. */
  public static final ClientInterceptor INTERCEPTOR = BorrowedThreadCall::of;

  private BorrowedThreadCall(ClientCall<Q, R> call) {
    super(call);
  }

  public static <Q, R> ClientCall<Q, R> of(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    try (var _ = new BorrowedThread()) { // an idle channel connects here
      return new BorrowedThreadCall<>(channel.newCall(method, withBorrowedCallbacks(options)));
    }
  }

  /** A blocking stub's executor runs the callbacks on the calling thread. */
  private static CallOptions withBorrowedCallbacks(CallOptions options) {
    Executor callbacks = options.getExecutor();
    return callbacks == null
        ? options
        : options.withExecutor(work -> callbacks.execute(() -> BorrowedThread.run(work)));
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    BorrowedThread.run(() -> super.start(listener, headers));
  }

  @Override
  public void request(int messages) {
    BorrowedThread.run(() -> super.request(messages));
  }

  @Override
  public void sendMessage(Q message) {
    BorrowedThread.run(() -> super.sendMessage(message));
  }

  @Override
  public void halfClose() {
    BorrowedThread.run(super::halfClose);
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    BorrowedThread.run(() -> super.cancel(message, cause));
  }
}
