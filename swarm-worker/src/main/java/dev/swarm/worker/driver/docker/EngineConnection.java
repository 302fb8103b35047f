package dev.swarm.worker.driver.docker;

import dev.swarm.host.http.HttpReply;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to Docker Engine for one HTTP request. An interrupt, or {@link #close} from any
 * thread, ends a blocked read with an {@code IOException}.
 */
final class EngineConnection implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineConnection.class);
  private static final int CONNECT_MILLIS = 5_000;
  private static final long COALESCE_NANOS = 1_000_000;
  private static final int DEFAULT_PORT = 2375;
  private static final int BUFFER_BYTES = 8 << 10;
  private static final int UPGRADED_BUFFER_BYTES = 128 << 10;

  private final SocketChannel channel;
  private final InputStream input;
  private final HttpReply reply;
  private boolean coalesces;

  private EngineConnection(SocketChannel channel, byte[] request, int bufferBytes)
      throws IOException {
    this.channel = channel;
    input = new BufferedInputStream(new SocketInput(), bufferBytes);
    write(ByteBuffer.wrap(request));
    reply = HttpReply.read(input);
  }

  /** Sends a request and reads the response headers. {@code json} may be empty. */
  static EngineConnection send(
      URI engine, String method, String path, Map<String, String> headers, String json)
      throws IOException {
    return send(engine, method, path, headers, json.getBytes(StandardCharsets.UTF_8));
  }

  /** The engine ignores the content type of an archive. */
  static EngineConnection send(
      URI engine, String method, String path, Map<String, String> headers, byte[] body)
      throws IOException {
    boolean upgrades = headers.containsKey("Upgrade");
    StringBuilder request =
        new StringBuilder(method).append(' ').append(checked(path).replace(" ", "%20"));
    request
        .append(" HTTP/1.1\r\nHost: localhost\r\nConnection: ")
        .append(upgrades ? "Upgrade" : "close");
    headers.forEach((name, value) -> request.append("\r\n").append(checked(name + ": " + value)));
    if (body.length > 0) {
      request.append("\r\nContent-Type: application/json");
    }
    if (method.equals("POST")) {
      request.append("\r\nContent-Length: ").append(body.length);
    }
    byte[] head = request.append("\r\n\r\n").toString().getBytes(StandardCharsets.UTF_8);
    byte[] message = ByteBuffer.allocate(head.length + body.length).put(head).put(body).array();
    SocketChannel channel =
        engine.getScheme().equals("unix")
            ? SocketChannel.open(UnixDomainSocketAddress.of(engine.getPath()))
            : SocketChannel.open();
    try {
      if (!channel.isConnected()) {
        int port = engine.getPort() < 0 ? DEFAULT_PORT : engine.getPort();
        channel.socket().connect(new InetSocketAddress(engine.getHost(), port), CONNECT_MILLIS);
      }
      return new EngineConnection(
          channel, message, upgrades ? UPGRADED_BUFFER_BYTES : BUFFER_BYTES);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Paths and registry credentials come from users' specs. */
  private static String checked(String text) {
    if (text.chars().anyMatch(Character::isISOControl)) {
      throw new ApiException(400, "a name or a registry credential contains a control character");
    }
    return text;
  }

  /** Posts {@code body}. The connection then carries raw bytes in both directions. */
  static EngineConnection hijack(URI engine, String path, String body) throws IOException {
    EngineConnection connection = send(engine, "POST", path, Map.of("Upgrade", "tcp"), body);
    int status = connection.reply.status();
    if (status != HttpReply.SWITCHING_PROTOCOLS && status != 200) {
      connection.close();
      throw new IOException("Docker Engine did not start the command: HTTP status " + status);
    }
    return connection;
  }

  /** Lets data collect between reads. The engine writes each log line separately. */
  void coalesceReads() {
    coalesces = true;
  }

  private final class SocketInput extends FilterInputStream {
    private boolean drained;

    SocketInput() {
      super(Channels.newInputStream(channel));
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (coalesces && drained) {
        LockSupport.parkNanos(COALESCE_NANOS);
      }
      int count = super.read(into, offset, length);
      drained = count < length;
      return count;
    }
  }

  HttpReply reply() {
    return reply;
  }

  /** Returns the raw bytes after the response headers. */
  InputStream input() {
    return input;
  }

  void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      var _ = channel.write(bytes);
    }
  }

  void closeOutput() throws IOException {
    channel.shutdownOutput();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a connection to Docker Engine", e);
    }
  }
}
