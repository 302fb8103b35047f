package dev.swarm.manager.rpc.edge;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of a partially received message in one gRPC call, against the memory limit for
 * the worker that sends it. Bytes are added on the connection's thread and released on the call's
 * thread.
 */
final class InboundMessageTracker extends ServerStreamTracer {
  private static final Context.Key<InboundMessageTracker> KEY = Context.key("arriving");

  private final AtomicLong mine = new AtomicLong();
  private volatile @Nullable AtomicLong budget;
  private volatile Runnable overdrawn = () -> {};
  private volatile boolean over;
  private final AtomicLong received = new AtomicLong();

  /** Returns the tracker of the current call; empty for an in-process call. */
  static Optional<InboundMessageTracker> current() {
    return Optional.ofNullable(KEY.get());
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  void count(AtomicLong ofNode, Runnable whenOverdrawn) {
    overdrawn = whenOverdrawn;
    budget = ofNode;
    ofNode.addAndGet(mine.get());
  }

  /** Returns the total size of the call's messages so far, including delivered ones. */
  long received() {
    return received.get();
  }

  @Override
  public void inboundWireSize(long bytes) {
    received.addAndGet(bytes);
    if (over) {
      return;
    }
    mine.addAndGet(bytes);
    AtomicLong shared = budget;
    if (shared != null && shared.addAndGet(bytes) > InboundMemoryLimiter.WORKER_BYTES_MAX) {
      over = true;
      release(); // release the bytes so that the node's other calls survive
      overdrawn.run();
    }
  }

  /** Releases the counted bytes once the message is delivered or the call ends. */
  void release() {
    long bytes = mine.getAndSet(0);
    AtomicLong shared = budget;
    if (shared != null) {
      shared.addAndGet(-bytes);
    }
  }

  @Override
  public void streamClosed(Status status) {
    release();
  }
}
