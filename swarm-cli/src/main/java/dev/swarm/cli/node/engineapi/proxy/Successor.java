package dev.swarm.cli.node.engineapi.proxy;

import java.nio.ByteBuffer;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Decides whether the daemon or the container engine owns a client's connection after a proxied
 * request. The engine keeps it after a protocol upgrade or a response without a defined end. The
 * decision is final, and further client input is held until it is made. Thread-safe.
 */
final class Successor {
  /** Callbacks that hand a client's connection to its next owner, the daemon or the engine. */
  interface Ways {
    /**
     * Called when the request and response are complete, and again if the client then disconnects.
     */
    void exchangeEnds(boolean clientHasEnded);

    /** Hands the start of the client's next request to the daemon. Called at most once. */
    void toUs(ByteBuffer first);

    /** Hands the client's input after its request to the engine. Called at most once. */
    void toEngine(ByteBuffer first);
  }

  private enum Whose {
    OPEN,
    OURS,
    ENGINES
  }

  private final boolean inputMayComeFirst;
  private final Ways ways;
  private Whose whose = Whose.OPEN;
  private boolean requestEnds;
  private boolean requestOver;
  private boolean replyOver;
  private boolean engineSpoke;
  private boolean clientEnded;
  private ByteBuffer waiting = BufferUtil.EMPTY_BUFFER;

  /**
   * @param inputMayComeFirst whether client bytes that arrive before any response belong to the
   *     engine
   */
  Successor(boolean inputMayComeFirst, Ways ways) {
    this.inputMayComeFirst = inputMayComeFirst;
    this.ways = ways;
  }

  synchronized boolean isOurs() {
    return whose == Whose.OURS;
  }

  synchronized void engineSpeaks() {
    engineSpoke = true;
  }

  /**
   * Gives the connection to the engine permanently. Returns false if the daemon already owns it.
   */
  boolean isTheEngine() {
    synchronized (this) {
      if (whose == Whose.OURS) {
        return false;
      }
      whose = Whose.ENGINES;
    }
    goOn();
    return true;
  }

  /**
   * Handles the engine's end of output. Returns true if the engine keeps the connection, and false
   * if the daemon owns it or will once the request's last write returns.
   */
  boolean engineEnds() {
    synchronized (this) {
      if (whose == Whose.OPEN && replyOver && requestEnds) {
        return false;
      }
    }
    return isTheEngine();
  }

  /** Records that the request's last bytes are about to be sent to the engine. */
  synchronized void requestEnds() {
    requestEnds = true;
  }

  /** Records that the whole request was sent, or that the engine has stopped reading. */
  void requestIsOver() {
    synchronized (this) {
      requestOver = true;
    }
    endIfBothAreOver();
  }

  /**
   * Records that the whole response was delivered. Returns true if the daemon now owns the
   * connection.
   */
  boolean replyIsOver() {
    synchronized (this) {
      replyOver = true;
    }
    endIfBothAreOver();
    return isOurs();
  }

  private void endIfBothAreOver() {
    boolean ended;
    synchronized (this) {
      if (whose != Whose.OPEN || !requestOver || !replyOver) {
        return;
      }
      whose = Whose.OURS;
      ended = clientEnded;
    }
    ways.exchangeEnds(ended);
    goOn();
  }

  /** Handles client input after the request. The caller must not reuse {@code bytes}. */
  void clientSent(ByteBuffer bytes) {
    synchronized (this) {
      waiting = bytes;
      if (whose == Whose.OPEN && inputMayComeFirst && !engineSpoke) {
        whose = Whose.ENGINES;
      }
    }
    goOn();
  }

  /**
   * Handles the client's end of input after the request. Returns true if it must be propagated to
   * the engine.
   */
  boolean clientEnds() {
    synchronized (this) {
      clientEnded = true;
      if (whose != Whose.OURS) {
        return true;
      }
    }
    ways.exchangeEnds(true);
    return false;
  }

  private void goOn() {
    ByteBuffer first;
    Whose now;
    synchronized (this) {
      now = whose;
      if (now == Whose.OPEN || !waiting.hasRemaining()) {
        return;
      }
      first = waiting;
      waiting = BufferUtil.EMPTY_BUFFER;
    }
    if (now == Whose.OURS) {
      ways.toUs(first);
    } else {
      ways.toEngine(first);
    }
  }
}
