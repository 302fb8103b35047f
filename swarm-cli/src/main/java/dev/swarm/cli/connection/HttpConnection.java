package dev.swarm.cli.connection;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.http.HttpReply;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client connection that has one user at a time. Every blocking call takes a timeout,
 * and zero means no timeout. Not thread-safe.
 */
public final class HttpConnection implements Closeable {

  private static final int BUFFER_BYTES = 16 * 1024;
  private static final int CHUNK_BYTES = 128 * 1024;

  static final InstantSource CLOCK = InstantSource.system();
  static final RequestTarget PING = RequestTarget.of("_ping");

  private final Endpoint endpoint;
  private final Link link;
  private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES).flip();

  /** Whether the daemon answered before it had received all of the request. */
  private boolean answeredEarly;

  /** From the wall clock, which also counts a laptop's sleep. */
  private Instant answered = CLOCK.instant();

  private HttpConnection(Endpoint endpoint, Link link) {
    this.endpoint = endpoint;
    this.link = link;
  }

  interface Connector {
    Link connect() throws IOException;
  }

  /**
   * @throws DaemonUnreachableException if the connection fails
   */
  static HttpConnection open(Endpoint endpoint, Connector connector) throws IOException {
    RequestTrace.record("connect", endpoint);
    try {
      return new HttpConnection(endpoint, connector.connect());
    } catch (UnresolvedAddressException | UnknownHostException e) {
      throw new DaemonUnreachableException(endpoint, "unknown host", new IOException(e));
    } catch (SocketTimeoutException e) {
      throw new DaemonUnreachableException(endpoint, "no answer", e);
    } catch (IOException e) {
      if (endpoint.isRemote()) {
        throw new DaemonUnreachableException(endpoint, Reason.of(e), e);
      }
      throw String.valueOf(e.getMessage()).contains("Permission denied")
          ? new DaemonUnreachableException(endpoint, "permission denied", e)
          : new DaemonUnreachableException(endpoint, e);
    }
  }

  /**
   * Returns this connection once the daemon has answered a ping, or closes it. TLS and ssh report a
   * rejection only when the client reads, and then a real request would count as possibly sent.
   *
   * @throws DaemonErrorException if the daemon rejects the user
   */
  HttpConnection awaitPing(Duration timeout) throws IOException {
    return awaitPing(timeout, _ -> {});
  }

  /** Also passes the successful answer to {@code listener}. */
  HttpConnection awaitPing(Duration timeout, Consumer<HttpReply> listener) throws IOException {
    try {
      HttpReply reply = exchange("GET", PING.toString(), Map.of(), null, timeout);
      if (reply.status() == 401 || reply.status() == 403) {
        ApiClient.check(reply);
      }
      var _ = reply.body().readNBytes(HttpReply.HEAD_BYTES_MAX);
      if (!isReusableAfter(reply)) {
        throw new IOException("it closed the connection after status " + reply.status());
      }
      listener.accept(reply);
      return this;
    } catch (IOException e) {
      close();
      throw e instanceof DaemonErrorException
          ? e
          : new DaemonUnreachableException(endpoint, Reason.of(e), e);
    }
  }

  /** Whether a ping succeeds. A server that expects TLS disconnects, or answers with 400. */
  boolean answersPing(Duration timeout) {
    try {
      return exchange("GET", PING.toString(), Map.of(), null, timeout).status() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether a GET request gets no server error, and leaves this connection reusable. */
  boolean passes(RequestTarget target, Duration timeout) {
    try {
      HttpReply reply = exchange("GET", target.toString(), Map.of(), null, timeout);
      var _ = reply.body().readNBytes(HttpReply.HEAD_BYTES_MAX);
      return reply.status() < 500 && isReusableAfter(reply);
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether another request can follow {@code reply}, whose body must have been read. */
  boolean isReusableAfter(HttpReply reply) throws IOException {
    return !answeredEarly && reply.reusable() && reply.body().read() < 0;
  }

  Duration sinceLastResponse() {
    return Duration.between(answered, CLOCK.instant());
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /**
   * Sends a request and reads the response headers. The caller then reads the body.
   *
   * @param timeout the timeout for each read or write
   */
  HttpReply exchange(
      String method,
      String target,
      Map<String, String> headers,
      @Nullable RequestBody body,
      Duration timeout)
      throws IOException {
    byte[] head = head(method, target, headers, body);
    if (body == null) {
      send(ByteBuffer.wrap(head), timeout);
    } else if (body.length() < 0) {
      send(ByteBuffer.wrap(head), timeout);
      sendChunks(body.bytes(), timeout);
    } else {
      sendWhole(head, body.bytes(), timeout);
    }
    return receive(timeout);
  }

  /** Pipelines GET requests. The caller then calls {@link #receive} and reads the body for each. */
  void sendAll(List<RequestTarget> targets, Duration timeout) throws IOException {
    ByteArrayOutputStream heads = new ByteArrayOutputStream();
    for (RequestTarget target : targets) {
      heads.writeBytes(head("GET", target.toString(), Map.of(), null));
    }
    send(ByteBuffer.wrap(heads.toByteArray()), timeout);
  }

  HttpReply receive(Duration timeout) throws IOException {
    HttpReply reply = HttpReply.read(input(timeout));
    answered = CLOCK.instant();
    RequestTrace.record("response", reply.status());
    return reply;
  }

  private byte[] head(
      String method, String target, Map<String, String> headers, @Nullable RequestBody body) {
    RequestTrace.record(method, target);
    StringBuilder head = new StringBuilder(256);
    head.append(method).append(' ').append(target).append(" HTTP/1.1\r\nHost: ");
    head.append(endpoint.hostHeader()).append("\r\nUser-Agent: swarm\r\nAccept: */*\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    if (body != null) {
      head.append("Content-Type: ").append(body.type()).append("\r\n");
    }
    if (body != null && body.length() < 0) {
      head.append("Transfer-Encoding: chunked\r\n");
    } else if (body != null || !method.equals("GET")) {
      head.append("Content-Length: ").append(body == null ? 0 : body.length()).append("\r\n");
    }
    head.append("\r\n");
    return head.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  /** After a separate write of the head, Nagle's algorithm would delay the body by a round trip. */
  private void sendWhole(byte[] head, InputStream body, Duration timeout) throws IOException {
    byte[] piece = Arrays.copyOf(head, head.length + BUFFER_BYTES);
    int count = head.length + body.readNBytes(piece, head.length, BUFFER_BYTES);
    while (count >= 0) {
      send(ByteBuffer.wrap(piece, 0, count), timeout);
      count = body.read(piece);
    }
  }

  /**
   * Stops as soon as the daemon answers, so that a rejection need not wait for a large upload. If a
   * read of {@code body} throws, the daemon gets no last chunk and knows the body is incomplete.
   */
  private void sendChunks(InputStream body, Duration timeout) throws IOException {
    byte[] piece = new byte[CHUNK_BYTES];
    int count;
    do {
      count = body.readNBytes(piece, 0, piece.length);
      byte[] size = (Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
      ByteBuffer end = ByteBuffer.wrap(new byte[] {'\r', '\n'});
      ByteBuffer[] chunk = {ByteBuffer.wrap(size), ByteBuffer.wrap(piece, 0, count), end};
      while (end.hasRemaining()) {
        if (link.await(SelectionKey.OP_READ | SelectionKey.OP_WRITE, timeout)) {
          answeredEarly = true;
          return;
        }
        try {
          link.write(chunk);
        } catch (IOException closed) {
          // The daemon may have answered before it closed the connection.
          answeredEarly = true;
          return;
        }
      }
    } while (count > 0);
  }

  /** Hands the connection over after a protocol upgrade. This object must not be used again. */
  UpgradedConnection upgraded() throws IOException {
    link.block();
    return new UpgradedConnection(link, in);
  }

  private void send(ByteBuffer bytes, Duration timeout) throws IOException {
    while (bytes.hasRemaining()) {
      if (link.write(bytes) == 0) {
        link.await(SelectionKey.OP_WRITE, timeout);
      }
    }
  }

  private InputStream input(Duration timeout) {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        return fill(timeout) ? in.get() & 0xff : -1;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        if (!fill(timeout)) {
          return -1;
        }
        int count = Math.min(length, in.remaining());
        in.get(into, offset, count);
        return count;
      }

      @Override
      public int available() {
        return in.remaining();
      }
    };
  }

  private boolean fill(Duration timeout) throws IOException {
    while (!in.hasRemaining()) {
      in.clear();
      int count = link.read(in);
      in.flip();
      if (count < 0) {
        return false;
      }
      if (count == 0) {
        link.await(SelectionKey.OP_READ, timeout);
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
