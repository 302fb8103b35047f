package dev.swarm.cli.http;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client connection that handles one request at a time. Every blocking call takes a
 * timeout, and zero means no timeout. Not thread-safe.
 */
final class HttpConnection implements Closeable {
  /** The size limit for response headers, which guards against a broken or hostile server. */
  static final int HEAD_BYTES_MAX = 64 * 1024;

  private static final int BUFFER_BYTES = 16 * 1024;
  private static final int CHUNK_BYTES = 128 * 1024;

  private final SocketChannel channel;
  private final Selector selector;
  private final SelectionKey key;
  private final String hostHeader;
  private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES).flip();

  private HttpConnection(SocketChannel channel, Selector selector, String hostHeader)
      throws IOException {
    this.channel = channel;
    this.selector = selector;
    this.hostHeader = hostHeader;
    channel.configureBlocking(false);
    this.key = channel.register(selector, 0);
  }

  /**
   * @throws DaemonUnreachableException if the connection fails
   */
  static HttpConnection open(Endpoint endpoint, Duration timeout) throws IOException {
    try {
      return connect(endpoint.channel(), endpoint.address(), endpoint.hostHeader(), timeout);
    } catch (UnresolvedAddressException e) {
      throw new DaemonUnreachableException(endpoint, "unknown host", new IOException(e));
    } catch (SocketTimeoutException e) {
      throw new DaemonUnreachableException(endpoint, "no answer", e);
    } catch (IOException e) {
      throw String.valueOf(e.getMessage()).contains("Permission denied")
          ? new DaemonUnreachableException(endpoint, "permission denied", e)
          : new DaemonUnreachableException(endpoint, e);
    }
  }

  private static HttpConnection connect(
      SocketChannel channel, SocketAddress address, String hostHeader, Duration timeout)
      throws IOException {
    HttpConnection connection;
    try {
      connection = new HttpConnection(channel, Selector.open(), hostHeader);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    try {
      if (!channel.connect(address)) {
        connection.await(SelectionKey.OP_CONNECT, timeout);
        channel.finishConnect();
      }
      return connection;
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Sends a request and reads the response headers. The caller then reads the body.
   *
   * @param patience the timeout for each read or write
   */
  HttpReply exchange(
      String method,
      String target,
      Map<String, String> headers,
      @Nullable RequestBody body,
      Duration patience)
      throws IOException {
    StringBuilder head = new StringBuilder(256);
    head.append(method).append(' ').append(target).append(" HTTP/1.1\r\nHost: ");
    head.append(hostHeader).append("\r\nUser-Agent: swarm\r\nAccept: */*\r\n");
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
    send(ByteBuffer.wrap(head.toString().getBytes(StandardCharsets.ISO_8859_1)), patience);
    if (body != null && body.length() < 0) {
      sendChunks(body.bytes(), patience);
    } else if (body != null) {
      byte[] piece = new byte[BUFFER_BYTES];
      for (int count = body.bytes().read(piece); count >= 0; count = body.bytes().read(piece)) {
        send(ByteBuffer.wrap(piece, 0, count), patience);
      }
    }
    return HttpReply.read(this, patience);
  }

  /**
   * Stops as soon as the daemon answers, so that a rejection need not wait for a large upload. If a
   * read of {@code body} throws, the daemon gets no last chunk and knows the body is incomplete.
   */
  private void sendChunks(InputStream body, Duration patience) throws IOException {
    byte[] piece = new byte[CHUNK_BYTES];
    int count;
    do {
      count = body.readNBytes(piece, 0, piece.length);
      byte[] size = (Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
      ByteBuffer end = ByteBuffer.wrap(new byte[] {'\r', '\n'});
      ByteBuffer[] chunk = {ByteBuffer.wrap(size), ByteBuffer.wrap(piece, 0, count), end};
      while (end.hasRemaining()) {
        await(SelectionKey.OP_READ | SelectionKey.OP_WRITE, patience);
        if (key.isReadable()) {
          return;
        }
        try {
          channel.write(chunk);
        } catch (IOException closed) {
          // The daemon may have answered before it closed the connection.
          return;
        }
      }
    } while (count > 0);
  }

  /** Hands the connection over after a protocol upgrade. This object must not be used again. */
  UpgradedConnection upgraded() throws IOException {
    selector.close();
    channel.configureBlocking(true);
    return new UpgradedConnection(channel, in);
  }

  private void send(ByteBuffer bytes, Duration patience) throws IOException {
    while (bytes.hasRemaining()) {
      if (channel.write(bytes) == 0) {
        await(SelectionKey.OP_WRITE, patience);
      }
    }
  }

  int read(Duration patience) throws IOException {
    return fill(patience) ? in.get() & 0xff : -1;
  }

  /** Reads 1 to {@code length} bytes and returns the count, or -1 at the end of the stream. */
  int read(byte[] into, int offset, int length, Duration patience) throws IOException {
    if (!fill(patience)) {
      return -1;
    }
    int count = Math.min(length, in.remaining());
    in.get(into, offset, count);
    return count;
  }

  /** Reads a line of at most {@code limit} bytes and returns it without its terminator. */
  String line(int limit, Duration patience) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int b = read(patience); b != '\n'; b = read(patience)) {
      if (b < 0) {
        throw new EOFException("the daemon closed the connection in the middle of a reply");
      }
      if (line.length() >= limit) {
        throw new IOException("the daemon's reply has headers longer than " + limit + " bytes");
      }
      line.append((char) b);
    }
    int end = line.length();
    return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
  }

  private boolean fill(Duration patience) throws IOException {
    while (!in.hasRemaining()) {
      in.clear();
      int count = channel.read(in);
      in.flip();
      if (count < 0) {
        return false;
      }
      if (count == 0) {
        await(SelectionKey.OP_READ, patience);
      }
    }
    return true;
  }

  private void await(int operation, Duration timeout) throws IOException {
    key.interestOps(operation);
    if (selector.select(timeout.toMillis()) == 0) {
      throw new SocketTimeoutException(
          "the daemon did not answer within " + timeout.toSeconds() + " seconds");
    }
    selector.selectedKeys().clear();
  }

  @Override
  public void close() throws IOException {
    try (selector;
        channel) {
      key.cancel();
    }
  }
}
