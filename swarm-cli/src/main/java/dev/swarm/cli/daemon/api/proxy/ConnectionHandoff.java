package dev.swarm.cli.daemon.api.proxy;

import java.nio.ByteBuffer;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Decides where a client's further input goes after a request was proxied to the container engine:
 * back to the daemon's HTTP server, or to the engine as raw bytes. It goes to the engine after a
 * protocol upgrade or a response of unknown length. Input is buffered until the decision, which is
 * final. Thread-safe.
 */
final class ConnectionHandoff {
  /**
   * Callbacks that pass a client's connection to the daemon's HTTP server or to the container
   * engine after a proxied request.
   */
  interface Listener {
    /**
     * Called when the request and response are complete, and again if the client then disconnects.
     */
    void exchangeEnds(boolean clientHasEnded);

    /** Hands the start of the client's next request to the daemon. Called at most once. */
    void toDaemon(ByteBuffer first);

    /** Forwards the bytes that follow the client's request to the engine. Called at most once. */
    void toEngine(ByteBuffer first);
  }

  private enum Owner {
    OPEN,
    DAEMON,
    ENGINE
  }

  private final boolean inputMayComeFirst;
  private final Listener listener;
  private Owner owner = Owner.OPEN;
  private boolean requestEnds;
  private boolean requestOver;
  private boolean replyOver;
  private boolean engineResponded;
  private boolean clientEnded;
  private ByteBuffer waiting = BufferUtil.EMPTY_BUFFER;

  /**
   * Creates the state for one proxied request.
   *
   * @param inputMayComeFirst if true, client data sent between the request and the response is a
   *     raw stream, and the container engine takes over the connection
   */
  ConnectionHandoff(boolean inputMayComeFirst, Listener listener) {
    this.inputMayComeFirst = inputMayComeFirst;
    this.listener = listener;
  }

  synchronized boolean isOwnedByDaemon() {
    return owner == Owner.DAEMON;
  }

  synchronized boolean hasEngineResponded() {
    return engineResponded;
  }

  synchronized void onEngineOutput() {
    engineResponded = true;
  }

  /**
   * Sends all further client input to the container engine. Returns false if the connection has
   * already returned to the daemon's HTTP server.
   */
  boolean tryAssignToEngine() {
    synchronized (this) {
      if (owner == Owner.DAEMON) {
        return false;
      }
      owner = Owner.ENGINE;
    }
    flushPendingInput();
    return true;
  }

  /**
   * Records that the container engine closed its output. Returns false if the response was complete
   * and the client's connection returns to the daemon's HTTP server.
   */
  boolean onEngineEof() {
    synchronized (this) {
      if (owner == Owner.OPEN && replyOver && requestEnds) {
        return false;
      }
    }
    return tryAssignToEngine();
  }

  /** Records that the request's last bytes are about to be sent to the engine. */
  synchronized void requestEnds() {
    requestEnds = true;
  }

  /** Records that the whole request was sent, or that the engine has stopped reading. */
  void onRequestSent() {
    synchronized (this) {
      requestOver = true;
    }
    endIfBothAreOver();
  }

  /**
   * Records that the client was sent the whole response. Returns true if its connection has
   * returned to the daemon's HTTP server.
   */
  boolean onResponseDelivered() {
    synchronized (this) {
      replyOver = true;
    }
    endIfBothAreOver();
    return isOwnedByDaemon();
  }

  private void endIfBothAreOver() {
    boolean ended;
    synchronized (this) {
      if (owner != Owner.OPEN || !requestOver || !replyOver) {
        return;
      }
      owner = Owner.DAEMON;
      ended = clientEnded;
    }
    listener.exchangeEnds(ended);
    flushPendingInput();
  }

  /**
   * Accepts bytes that the client sent after its request. The caller must not reuse {@code bytes}.
   */
  void clientSent(ByteBuffer bytes) {
    synchronized (this) {
      waiting = bytes;
      if (owner == Owner.OPEN && inputMayComeFirst && !engineResponded) {
        owner = Owner.ENGINE;
      }
    }
    flushPendingInput();
  }

  /**
   * Records that the client closed its output. Returns whether to forward the EOF to the engine.
   */
  boolean onClientEof() {
    synchronized (this) {
      clientEnded = true;
      if (owner != Owner.DAEMON) {
        return true;
      }
    }
    listener.exchangeEnds(true);
    return false;
  }

  private void flushPendingInput() {
    ByteBuffer first;
    Owner now;
    synchronized (this) {
      now = owner;
      if (now == Owner.OPEN || !waiting.hasRemaining()) {
        return;
      }
      first = waiting;
      waiting = BufferUtil.EMPTY_BUFFER;
    }
    if (now == Owner.DAEMON) {
      listener.toDaemon(first);
    } else {
      listener.toEngine(first);
    }
  }
}
