package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * A connection to Docker Engine that carries raw bytes in both directions after one request. The
 * engine's HTTP client is not used, because it cannot half-close a connection to end the input.
 */
final class HijackedConnection implements Closeable {
  private static final int HEAD_BYTES_MAX = 64 << 10;
  private static final int BUFFER_BYTES = 32 << 10;

  private final SocketChannel channel;
  private final InputStream input;

  private HijackedConnection(SocketChannel channel) {
    this.channel = channel;
    input = new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES);
  }

  /** Posts {@code body} and reads the response headers. */
  static HijackedConnection post(URI engine, String path, JsonNode body) throws IOException {
    HijackedConnection connection =
        new HijackedConnection(
            SocketChannel.open(
                engine.getScheme().equals("unix")
                    ? UnixDomainSocketAddress.of(engine.getPath())
                    : new InetSocketAddress(engine.getHost(), engine.getPort())));
    try {
      connection.upgrade(path, body.toString());
      return connection;
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private void upgrade(String path, String body) throws IOException {
    String request =
        String.join(
            "\r\n",
            "POST " + path + " HTTP/1.1",
            "Host: docker",
            "Connection: Upgrade",
            "Upgrade: tcp",
            "Content-Type: application/json",
            "Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length,
            "",
            body);
    write(StandardCharsets.UTF_8.encode(request));
    String status = readHead().lines().findFirst().orElse("");
    if (!status.matches("HTTP/1\\.[01] (101|200)( .*)?")) {
      throw new IOException("Docker Engine did not start the command: " + status);
    }
  }

  private String readHead() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = input.read();
      if (next < 0 || head.length() == HEAD_BYTES_MAX) {
        throw new EOFException("Docker Engine sent an incomplete response");
      }
      head.append((char) next);
    }
    return head.toString();
  }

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
  public void close() throws IOException {
    channel.close();
  }
}
