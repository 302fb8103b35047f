package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Cancellable;
import io.grpc.Context;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A gRPC call that is held until there is a leader to handle it. No request message is read before
 * then.
 */
final class PendingCall<Q, R> {
  private final ServerCall<Q, R> call;
  private final Supplier<Optional<ServerCall.Listener<Q>>> begin;
  private final Consumer<PendingCall<Q, R>> over;
  private final Context context = Context.current();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private Optional<ServerCall.Listener<Q>> begun = Optional.empty(); // guarded by this
  private boolean done; // guarded by this

  /**
   * Listener events that arrived before the call started. These can include messages, which an
   * in-process transport delivers from inside {@code begin}. Guarded by this.
   */
  private final Queue<Consumer<ServerCall.Listener<Q>>> early = new ArrayDeque<>();

  /**
   * Holds a call.
   *
   * @param begin starts the call, in the caller's context, if there is a leader
   * @param over notified when the call is no longer held
   */
  PendingCall(
      ServerCall<Q, R> call,
      Supplier<Optional<ServerCall.Listener<Q>>> begin,
      Consumer<PendingCall<Q, R>> over) {
    this.call = call;
    this.begin = begin;
    this.over = over;
  }

  ServerCall.Listener<Q> listener() {
    return new DeferringListener();
  }

  void tryToBegin() {
    synchronized (this) {
      if (done) {
        return;
      }
      Context previous = context.attach();
      try {
        Optional<ServerCall.Listener<Q>> listener = begin.get();
        if (listener.isEmpty()) {
          return;
        }
        done = true;
        while (!early.isEmpty()) {
          early.remove().accept(listener.get());
        }
        begun = listener;
      } finally {
        context.detach(previous);
      }
    }
    over();
  }

  /** Cancels the timer {@code end} when this call stops waiting for a leader. */
  void endsWith(Cancellable end) {
    var _ = released.thenRun(end::cancel);
  }

  private void over() {
    released.complete(null);
    over.accept(this);
  }

  void refuse(String why) {
    synchronized (this) {
      if (done) {
        return;
      }
      done = true;
      begun = Optional.of(LeaderGate.refuse(call, why));
    }
    over();
  }

  private void deliver(Consumer<ServerCall.Listener<Q>> event) {
    Optional<ServerCall.Listener<Q>> listener;
    synchronized (this) {
      listener = begun;
      if (listener.isEmpty()) {
        early.add(event);
      }
    }
    listener.ifPresent(event);
  }

  private final class DeferringListener extends ServerCall.Listener<Q> {
    @Override
    public void onMessage(Q message) {
      deliver(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      deliver(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
      synchronized (PendingCall.this) {
        done = true;
      }
      over();
      deliver(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
      deliver(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
      deliver(ServerCall.Listener::onReady);
    }
  }
}
