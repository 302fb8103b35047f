package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.ProxiedRequest;
import dev.swarm.cli.daemon.api.proxy.HttpMessageEndDetector.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes in both directions between a client connection and the container engine, and
 * propagates half-closes. Large bodies, streamed responses and protocol upgrades therefore need no
 * special handling. If both the request and the response have a defined end, the connection then
 * returns to the daemon's HTTP server.
 *
 * <p>Each direction uses one blocking thread, which provides back pressure. The client-to-engine
 * thread is released when the request is complete; the tunnel then waits for more input without
 * blocking.
 *
 * <p>Each request has its own engine connection. If a used one failed, the request could not be
 * repeated, because the engine may have carried it out.
 */
final class EngineTunnel extends AbstractConnection
    implements Connection.UpgradeTo, Connection.UpgradeFrom {
  static final int BUFFER_BYTES = 32 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(EngineTunnel.class);

  /** How long a client may stay idle after the engine has closed its connection. */
  private static final long LINGER_MILLIS = 30_000;

  /** How long the engine has to begin its response after the client has ended its input. */
  static final Duration ABANDONED_AFTER = Duration.ofSeconds(30);

  /** The most client bytes to discard after the engine has stopped reading. */
  private static final long DRAIN_BYTES_MAX = 8 << 20;

  private static final byte[] NO_REPLY =
      noReply(
          "the container engine closed the connection without a reply; the engine may be stopping");

  private final SocketChannel engine;
  private final ByteBufferPool buffers;
  private final Scheduler scheduler;
  private final ProxiedRequest proxied;
  private final Supplier<Connection> nextConnection;
  private final BlockingClientConnection client;
  private final ConnectionHandoff handoff;
  private final AtomicInteger openDirections = new AtomicInteger(2);
  private ByteBuffer bytesAfterHead = BufferUtil.EMPTY_BUFFER;
  private ByteBuffer nextRequestBytes = BufferUtil.EMPTY_BUFFER;

  /**
   * Creates the tunnel.
   *
   * @param engine a connected, blocking channel, which the tunnel closes
   * @param nextConnection creates the Jetty connection for the client's next request
   */
  EngineTunnel(
      EndPoint client,
      Connector connector,
      SocketChannel engine,
      ProxiedRequest proxied,
      Supplier<Connection> nextConnection) {
    super(client, connector.getExecutor());
    this.buffers = connector.getByteBufferPool();
    this.scheduler = connector.getScheduler();
    this.engine = engine;
    this.proxied = proxied;
    this.nextConnection = nextConnection;
    this.client = new BlockingClientConnection(client);
    this.handoff = new ConnectionHandoff(proxied.lengthUnspecified(), new HandoffListener());
  }

  private static byte[] noReply(String message) {
    String body = "{\"message\":\"" + message + "\"}\n";
    return ("HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json\r\nContent-Length: "
            + body.length()
            + "\r\nConnection: close\r\n\r\n"
            + body)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Accepts the bytes that Jetty has already read beyond the request headers. */
  @Override
  public void onUpgradeTo(ByteBuffer received) {
    bytesAfterHead = received;
  }

  /** Returns the bytes of the client's next request that the tunnel has already read. */
  @Override
  public ByteBuffer onUpgradeFrom() {
    return nextRequestBytes;
  }

  @Override
  public void onOpen() {
    super.onOpen();
    getExecutor().execute(() -> run(this::toClient));
    HttpMessageEndDetector request = HttpMessageEndDetector.ofRequest();
    State state = proxied.framed() ? request.read(proxied.head().duplicate()) : State.ENDLESS;
    CopyLoop toEngine = buffer -> toEngine(request, state, buffer);
    if (state == State.OVER) {
      // The request is complete, and sending it is faster than waking a thread.
      run(toEngine);
    } else {
      getExecutor().execute(() -> run(toEngine));
    }
  }

  @Override
  public void onClose(@Nullable Throwable cause) {
    super.onClose(cause);
    closeEngine();
  }

  private interface CopyLoop {
    void copy(ByteBuffer buffer) throws IOException;
  }

  private void run(CopyLoop copyLoop) {
    RetainableByteBuffer buffer = buffers.acquire(BUFFER_BYTES, true);
    try {
      copyLoop.copy(buffer.getByteBuffer());
    } catch (IOException e) {
      // A closed channel is expected after a completed exchange. Otherwise, one side has failed:
      // close the tunnel so that the other side notices.
      if (!(e instanceof ClosedChannelException && handoff.isOwnedByDaemon())) {
        LOG.debug("a client connection proxied to the container engine failed: {}", e.toString());
        getEndPoint().close(e);
      }
    } finally {
      buffer.release();
    }
  }

  private void directionEnds() {
    if (openDirections.decrementAndGet() == 0) {
      getEndPoint().close();
    }
  }

  private void toEngine(HttpMessageEndDetector request, State afterHead, ByteBuffer buffer)
      throws IOException {
    State state = afterHead;
    if (state == State.OVER) {
      handoff.requestEnds();
    }
    boolean taken = send(proxied.head());
    while (taken && state == State.UNDER_WAY) {
      ByteBuffer part = bytesAfterHead;
      if (!part.hasRemaining()) {
        if (!client.receive(buffer)) {
          endInput();
          return;
        }
        part = buffer;
      }
      ByteBuffer rest = part.duplicate();
      state = request.read(rest);
      bytesAfterHead = state == State.OVER ? rest : BufferUtil.EMPTY_BUFFER;
      if (state == State.OVER) {
        handoff.requestEnds();
      }
      taken = send(part.limit(part.limit() - bytesAfterHead.remaining()));
    }
    if (state == State.OVER) {
      requestIsOver(buffer);
    } else {
      sendAll(bytesAfterHead, taken, buffer);
    }
  }

  private void requestIsOver(ByteBuffer buffer) throws IOException {
    ByteBuffer rest = copy(bytesAfterHead);
    handoff.onRequestSent();
    if (rest.hasRemaining()) {
      handoff.clientSent(rest);
    } else {
      readAfterRequest(buffer);
    }
  }

  /**
   * Forwards all client input to the engine, until the client ends it or the engine stops reading.
   */
  private void sendAll(ByteBuffer first, boolean taken, ByteBuffer buffer) throws IOException {
    boolean takes = taken && send(first);
    while (takes && client.receive(buffer)) {
      takes = send(buffer);
    }
    if (takes) {
      endInput();
    } else {
      drain(buffer);
      directionEnds();
    }
  }

  private void endInput() throws IOException {
    engine.shutdownOutput();
    directionEnds();
    var _ = scheduler.schedule(this::closeIfUnanswered, ABANDONED_AFTER);
  }

  /** A hung engine would otherwise hold a thread for each client that has given up. */
  private void closeIfUnanswered() {
    if (!handoff.hasEngineResponded()) {
      getEndPoint().close();
    }
  }

  /**
   * Writes to the engine. Returns false if it has stopped reading; its response may still arrive.
   */
  private boolean send(ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        var _ = engine.write(bytes);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Discards up to 8 MiB of client input after the container engine has stopped reading. Some
   * clients read an error response only after sending their whole body.
   */
  private void drain(ByteBuffer buffer) throws IOException {
    long drained = 0;
    while (drained < DRAIN_BYTES_MAX && client.receive(buffer)) {
      drained += buffer.remaining();
    }
  }

  @Override
  public void onFillable() {
    run(this::readAfterRequest);
  }

  @Override
  public void onFillInterestedFailed(Throwable cause) {
    getEndPoint().close(cause);
  }

  /**
   * Reads, without blocking, any bytes or EOF that follow the client's request, and reports them to
   * the {@link ConnectionHandoff}.
   */
  private void readAfterRequest(ByteBuffer buffer) throws IOException {
    BufferUtil.clear(buffer);
    int count = getEndPoint().fill(buffer);
    if (count > 0) {
      handoff.clientSent(copy(buffer));
    } else if (count == 0) {
      fillInterested();
    } else if (handoff.onClientEof()) {
      endInput();
    }
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }

  private void toClient(ByteBuffer buffer) throws IOException {
    HttpMessageEndDetector reply = HttpMessageEndDetector.ofReply(proxied.toHead());
    State state = proxied.framed() ? State.UNDER_WAY : State.ENDLESS;
    boolean nothingReceived = true;
    buffer.clear();
    while (engine.read(buffer) >= 0) {
      nothingReceived = false;
      buffer.flip();
      state = next(reply, state, buffer);
      client.deliver(buffer);
      if (state == State.OVER && handoff.onResponseDelivered()) {
        return;
      }
      buffer.clear();
    }
    if (!handoff.onEngineEof()) {
      return;
    }
    if (nothingReceived) {
      client.deliver(ByteBuffer.wrap(NO_REPLY));
    }
    getEndPoint().shutdownOutput();
    getEndPoint().setIdleTimeout(LINGER_MILLIS);
    directionEnds();
  }

  /**
   * Parses more of the container engine's response and returns the parse state. If the response has
   * no defined end, or data follows its end, the connection stays tunnelled until closed.
   */
  private State next(HttpMessageEndDetector reply, State before, ByteBuffer bytes)
      throws IOException {
    handoff.onEngineOutput();
    if (before == State.UNDER_WAY) {
      ByteBuffer rest = bytes.duplicate();
      State state = reply.read(rest);
      if (state == State.UNDER_WAY || (state == State.OVER && !rest.hasRemaining())) {
        return state;
      }
    }
    if (!handoff.tryAssignToEngine()) {
      throw new IOException(
          "the container engine sent unexpected data after its reply to a proxied API request");
    }
    return State.ENDLESS;
  }

  private void closeEngine() {
    try {
      engine.close();
    } catch (IOException e) {
      LOG.debug("error while closing the connection to the container engine: {}", e.toString());
    }
  }

  private final class HandoffListener implements ConnectionHandoff.Listener {
    @Override
    public void exchangeEnds(boolean clientHasEnded) {
      closeEngine();
      if (clientHasEnded || !proxied.staysOpen()) {
        getEndPoint().close();
      }
    }

    @Override
    public void toDaemon(ByteBuffer first) {
      nextRequestBytes = first;
      getEndPoint().upgrade(nextConnection.get());
    }

    @Override
    public void toEngine(ByteBuffer first) {
      getExecutor().execute(() -> run(buffer -> sendAll(first, true, buffer)));
    }
  }
}
