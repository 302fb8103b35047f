package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.ClientDisconnectDetector;
import dev.swarm.cli.daemon.api.http.ProxiedRequest;
import dev.swarm.cli.daemon.api.proxy.HttpMessageEndDetector.State;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Proxies one client connection's GET and HEAD requests on their handler's thread. Nothing follows
 * such a request, so it needs no {@link EngineTunnel} with its two threads.
 *
 * <p>The requests share an engine connection. It ends with the client's connection, so a framing
 * error cannot deliver one client's response to another.
 */
final class EngineReadRelay implements Connection.Listener {
  private static final String ATTRIBUTE = EngineReadRelay.class.getName();

  private final Path socket;
  private final EndPoint client;
  private volatile @Nullable SocketChannel engine;
  private volatile boolean inputEnded;
  private volatile boolean answered;

  private EngineReadRelay(Path socket, EndPoint client) {
    this.socket = socket;
    this.client = client;
  }

  /** Returns whether the request is a GET or HEAD without a body or a protocol upgrade. */
  static boolean accepts(Request request) {
    return (HttpMethod.GET.is(request.getMethod()) || HttpMethod.HEAD.is(request.getMethod()))
        && !request.getHeaders().contains(HttpHeader.UPGRADE)
        && !request.getHeaders().contains(HttpHeader.CONTENT_LENGTH)
        && !request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
  }

  /** Returns the relay of the request's connection. */
  static EngineReadRelay of(Request request, Path socket) {
    ConnectionMetaData connection = request.getConnectionMetaData();
    if (connection.getAttribute(ATTRIBUTE) instanceof EngineReadRelay known) {
      return known;
    }
    EngineReadRelay relay = new EngineReadRelay(socket, connection.getConnection().getEndPoint());
    connection.setAttribute(ATTRIBUTE, relay);
    connection.getConnection().addEventListener(relay);
    return relay;
  }

  /**
   * Sends the request to the engine, and writes the response to the client's connection.
   *
   * @throws IOException if the engine cannot be reached; the client has then been sent nothing
   */
  void relay(Request request, ProxiedRequest proxied) throws IOException {
    RetainableByteBuffer pooled =
        request.getComponents().getByteBufferPool().acquire(EngineTunnel.BUFFER_BYTES, true);
    Scheduler scheduler = request.getComponents().getScheduler();
    ClientDisconnectDetector watch =
        new ClientDisconnectDetector(request, () -> endInput(scheduler));
    answered = false;
    watch.start();
    try {
      ByteBuffer buffer = pooled.getByteBuffer();
      SocketChannel from = ask(proxied, buffer);
      answered = true;
      if (!deliver(from, proxied, buffer) || !proxied.staysOpen()) {
        client.close();
      }
    } finally {
      watch.stop();
      pooled.release();
    }
  }

  /** Reads the first bytes of the response into {@code buffer}, and returns their connection. */
  private SocketChannel ask(ProxiedRequest proxied, ByteBuffer buffer) throws IOException {
    SocketChannel used = engine;
    if (used != null && answers(used, proxied, buffer)) {
      return used;
    }
    // An engine that restarts closes its connections. Repeating a read is safe.
    IO.close(used);
    SocketChannel fresh = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    engine = fresh;
    if (inputEnded || !answers(fresh, proxied, buffer)) {
      fresh.close();
      throw new IOException("it closed the connection without a reply");
    }
    return fresh;
  }

  private static boolean answers(SocketChannel engine, ProxiedRequest proxied, ByteBuffer buffer) {
    try {
      for (ByteBuffer head = proxied.head().duplicate(); head.hasRemaining(); ) {
        var _ = engine.write(head);
      }
      return engine.read(buffer.clear()) > 0;
    } catch (IOException closed) {
      return false;
    }
  }

  /** Returns whether the response had a defined end, so that another request can follow it. */
  private boolean deliver(SocketChannel from, ProxiedRequest proxied, ByteBuffer buffer) {
    HttpMessageEndDetector response = HttpMessageEndDetector.ofReply(proxied.toHead());
    BlockingClientConnection to = new BlockingClientConnection(client);
    try {
      do {
        ByteBuffer rest = buffer.flip().duplicate();
        State state = response.read(rest);
        to.deliver(buffer);
        if (state == State.OVER) {
          return !rest.hasRemaining();
        }
      } while (from.read(buffer.clear()) >= 0);
      return false;
    } catch (IOException oneSideFailed) {
      return false;
    }
  }

  /** Passes the client's end of input on, which makes the engine end a stream. */
  private void endInput(Scheduler scheduler) {
    inputEnded = true;
    var _ = scheduler.schedule(this::closeIfUnanswered, EngineTunnel.ABANDONED_AFTER);
    SocketChannel current = engine;
    try {
      if (current != null) {
        current.shutdownOutput();
      }
    } catch (IOException e) {
      IO.close(current);
    }
  }

  private void closeIfUnanswered() {
    if (!answered) {
      IO.close(engine);
    }
  }

  @Override
  public void onClosed(Connection connection) {
    IO.close(engine);
  }
}
