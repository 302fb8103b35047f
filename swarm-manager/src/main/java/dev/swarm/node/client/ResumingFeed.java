package dev.swarm.node.client;

import dev.swarm.manager.rpc.tls.CallingUser;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads events or log lines from a server-streaming gRPC call, and reopens the call after transient
 * failures. The reader's thread does all the work, and requests one response at a time.
 */
final class ResumingFeed<Q, R, T> implements Feed<T> {
  /**
   * Builds a feed's requests and converts its responses to items. Only the reader's thread calls
   * it.
   */
  interface Source<Q, R, T> {
    /** Returns the gRPC request that opens the stream, or reopens it after a failure. */
    Q request();

    List<T> items(R response);

    /** Reports that the call that has just failed had lasted long enough to count as connected. */
    default void wasEstablished() {}

    boolean resumesAfter(Status status);
  }

  /** A call that lasts this long counts as connected, even if it delivers nothing. */
  private static final Duration ESTABLISHED_AFTER = Duration.ofSeconds(10);

  private static final Duration FOREVER = Duration.ofDays(365L * 100);

  private sealed interface Signal<R> {}

  private record Response<R>(R message) implements Signal<R> {}

  private record Ended<R>(Status status, boolean established) implements Signal<R> {}

  private final RetryingManagerConnection retryingManagerConnection;
  private final MethodDescriptor<Q, R> method;
  private final Source<Q, R, T> source;
  private final Context detached = CallingUser.detached();
  private final BlockingQueue<Signal<R>> signals = new LinkedBlockingQueue<>();
  private final Queue<T> items = new ArrayDeque<>();
  private volatile @Nullable ClientCall<Q, R> call;
  private volatile boolean closed;
  private boolean responded;
  private Deadline reconnectAt = RetryingManagerConnection.after(Duration.ZERO);
  private Duration pause = RetryingManagerConnection.BACKOFF.first();

  /** When to stop reconnecting; null unless the last call failed. */
  private @Nullable Deadline outage;

  ResumingFeed(
      RetryingManagerConnection retryingManagerConnection,
      MethodDescriptor<Q, R> method,
      Source<Q, R, T> source) {
    this.retryingManagerConnection = retryingManagerConnection;
    this.method = method;
    this.source = source;
    connect();
  }

  void awaitFirstResponse() {
    Deadline deadline = retryingManagerConnection.deadline();
    while (!responded && !closed) {
      if (!advance(deadline)) {
        close();
        throw retryingManagerConnection.unavailable(Status.DEADLINE_EXCEEDED);
      }
    }
  }

  @Override
  public Optional<T> poll(Duration timeout) {
    return fill(timeout) ? Optional.of(items.remove()) : Optional.empty();
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return fill(FOREVER);
      }

      @Override
      public T next() {
        if (items.isEmpty() && !hasNext()) {
          throw new NoSuchElementException(
              "no more items: the stream from the swarm manager has ended");
        }
        return items.remove();
      }
    };
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      ClientCall<Q, R> open = call;
      if (open != null) {
        open.cancel("the client closed its stream from the swarm manager", null);
      }
      signals.add(new Ended<>(Status.OK, true));
    }
  }

  private boolean fill(Duration timeout) {
    Deadline deadline = RetryingManagerConnection.after(timeout);
    while (!closed && items.isEmpty()) {
      if (!advance(deadline)) {
        return false;
      }
    }
    return !closed;
  }

  /** Handles one gRPC callback, or reconnects. Returns false if the deadline expires first. */
  private boolean advance(Deadline deadline) {
    try {
      Deadline wakeAt = call == null ? deadline.minimum(reconnectAt) : deadline;
      switch (signals.poll(wakeAt.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
        case Response<R>(R message) -> received(message);
        case Ended<R> ended -> ended(ended);
        case null -> {
          if (call != null || !reconnectAt.isExpired()) {
            return !deadline.isExpired();
          }
          connect();
        }
      }
      return true;
    } catch (InterruptedException e) {
      close();
      throw RetryingManagerConnection.interrupted(e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void received(R message) {
    responded = true;
    outage = null;
    items.addAll(source.items(message));
    ClientCall<Q, R> open = call;
    if (open != null) {
      open.request(1);
    }
  }

  private void ended(Ended<R> ended) {
    call = null;
    Status status = ended.status();
    if (closed || status.isOk()) {
      close();
      return;
    }
    if (ended.established()) {
      source.wasEstablished();
    }
    if (!source.resumesAfter(status)) {
      throw RetryingManagerConnection.translate(status);
    }
    if (outage == null || ended.established()) {
      outage = retryingManagerConnection.deadline();
      pause = RetryingManagerConnection.BACKOFF.first();
    } else if (outage.isExpired()) {
      throw retryingManagerConnection.unavailable(status);
    } else {
      pause = RetryingManagerConnection.BACKOFF.after(pause);
    }
    reconnectAt = RetryingManagerConnection.after(pause);
  }

  private synchronized void connect() {
    if (closed) {
      return;
    }
    Deadline established = RetryingManagerConnection.after(ESTABLISHED_AFTER);
    Context callers = detached.attach();
    try {
      ClientCall<Q, R> next =
          retryingManagerConnection
              .channel()
              .newCall(method, CallOptions.DEFAULT.withExecutor(Runnable::run));
      next.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(R message) {
              signals.add(new Response<>(message));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              signals.add(new Ended<>(status, established.isExpired()));
            }
          },
          new Metadata());
      call = next;
      next.sendMessage(source.request());
      next.halfClose();
      next.request(1);
    } catch (StatusRuntimeException e) {
      ended(new Ended<>(e.getStatus(), false));
    } finally {
      detached.detach(callers);
    }
  }
}
