package dev.swarm.manager.rpc.stream;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A call that any thread can end while its service is still responding. Later responses are
 * dropped, and the service sees the call as cancelled.
 *
 * <p>An in-process call runs the service's handlers on the thread that closes it, and those take
 * the service's locks. So this class holds no lock while it closes the call.
 */
public class EndableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private boolean closed; // guarded by this
  private volatile boolean ended;

  public EndableCall(ServerCall<Q, R> call) {
    super(call);
  }

  /** Closes the call in place of its service, unless it is closed already. */
  public final void end(Status why) {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      ended = true;
    }
    super.close(why, new Metadata());
  }

  /** Whether {@link #end} has closed the call. */
  public final boolean wasEnded() {
    return ended;
  }

  @Override
  public final void close(Status status, Metadata trailers) {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    super.close(status, trailers);
  }

  @Override
  public final synchronized void sendHeaders(Metadata headers) {
    if (!closed) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public final synchronized void sendMessage(R message) {
    if (!closed) {
      super.sendMessage(message);
    }
  }

  @Override
  public final void request(int messages) {
    if (!ended) {
      super.request(messages);
    }
  }

  @Override
  public final boolean isReady() {
    return !ended && super.isReady();
  }

  @Override
  public final boolean isCancelled() {
    return ended || super.isCancelled();
  }
}
