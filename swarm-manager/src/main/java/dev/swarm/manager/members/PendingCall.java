package dev.swarm.manager.members;

import dev.swarm.core.port.Cancellable;
import io.grpc.Context;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call that waits until there is a leader to pass it on to. Nothing of it is read before: a
 * caller's messages stay where they are.
 */
final class PendingCall<Q, R> {
  private final ServerCall<Q, R> call;
  private final Supplier<Optional<ServerCall.Listener<Q>>> begin;
  private final Consumer<PendingCall<Q, R>> over;
  private final Context context = Context.current();
  private Optional<ServerCall.Listener<Q>> begun = Optional.empty(); // under this
  private Cancellable patience = () -> {}; // under this
  private boolean done; // under this

  /**
   * The events that arrived before the call had its listener. An in-process transport delivers the
   * request from inside {@code begin}, so these can include messages. Guarded by this.
   */
  private final Queue<Consumer<ServerCall.Listener<Q>>> early = new ArrayDeque<>();

  /**
   * @param begin starts the call where there is a leader now; runs in the caller's context
   * @param over told once, when this call is held no longer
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
    return new Events();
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

  /** Cancels {@code end} when this call is held no longer. */
  void endsWith(Cancellable end) {
    boolean late;
    synchronized (this) {
      late = done;
      patience = end;
    }
    if (late) {
      end.cancel();
    }
  }

  private void over() {
    Cancellable end;
    synchronized (this) {
      end = patience;
    }
    end.cancel();
    over.accept(this);
  }

  void refuse() {
    synchronized (this) {
      if (done) {
        return;
      }
      done = true;
      begun = Optional.of(LeaderGate.refuse(call));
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

  private final class Events extends ServerCall.Listener<Q> {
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
