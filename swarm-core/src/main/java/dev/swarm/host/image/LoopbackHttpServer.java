package dev.swarm.host.image;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the local engine's registry requests on a free loopback port, one per connection. */
public final class LoopbackHttpServer implements Closeable {
  private static final String HOST = "127.0.0.1";
  private static final int CONNECTIONS_MAX = 256;
  private static final int HEAD_BYTES_MAX = 16 << 10;
  private static final int READ_TIMEOUT_MILLIS = 30_000;
  private static final int BUFFER_BYTES = 256 << 10;

  /** Answers a request. If it throws, the connection is closed. */
  public interface Handler {
    void handle(Exchange exchange) throws IOException;
  }

  /**
   * A request and its response.
   *
   * @param head the request line and the headers
   */
  public record Exchange(String head, InputStream in, OutputStream out) {
    /** Returns a request header's value; empty text if there is none. */
    public String header(String name) {
      Matcher found = Pattern.compile("(?i)\r\n" + name + ": *(.*)").matcher(head);
      return found.find() ? found.group(1) : "";
    }

    /** Sends the response's head. The caller then writes the body. */
    public void reply(String status, long length, String... headers) throws IOException {
      StringJoiner text =
          new StringJoiner("\r\n", "HTTP/1.1 ", "\r\n\r\n")
              .add(status)
              .add("Connection: close")
              .add("Docker-Distribution-API-Version: registry/2.0")
              .add("Content-Length: " + length);
      List.of(headers).forEach(text::add);
      out.write(text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns 0 for a chunked body. */
    long contentLength() {
      return Long.parseLong("0" + header("Content-Length"));
    }

    /** Buffers both sides, because an engine sends small chunks. */
    void copyBody(OutputStream file, IntConsumer progress) throws IOException {
      DataInputStream body = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
      boolean chunked = header("Transfer-Encoding").equals("chunked");
      byte[] buffer = new byte[BUFFER_BYTES];
      int filled = 0;
      long size;
      do {
        size = chunked ? Long.parseLong(readUntil("\r\n", body).strip(), 16) : contentLength();
        for (long left = size; left > 0; ) {
          int count = (int) Math.min(left, buffer.length - filled);
          body.readFully(buffer, filled, count);
          left -= count;
          progress.accept(count);
          filled += count;
          if (filled == buffer.length) {
            file.write(buffer);
            filled = 0;
          }
        }
        body.skipNBytes(chunked ? 2 : 0);
      } while (chunked && size > 0);
      file.write(buffer, 0, filled);
    }
  }

  private final ServerSocket listener;
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

  public LoopbackHttpServer() throws IOException {
    listener = new ServerSocket(0, CONNECTIONS_MAX, InetAddress.ofLiteral(HOST));
  }

  /** Starts to serve. {@code executor} must give each task its own thread. */
  public void start(Handler handler, Executor executor) {
    executor.execute(() -> accept(handler, executor));
  }

  public String address() {
    return HOST + ":" + listener.getLocalPort();
  }

  private void accept(Handler handler, Executor executor) {
    try (listener) {
      while (true) {
        Socket socket = listener.accept();
        if (connections.size() < CONNECTIONS_MAX) {
          connections.add(socket);
          executor.execute(() -> serve(socket, handler));
        } else {
          socket.close();
        }
      }
    } catch (IOException | RejectedExecutionException e) {
      // The transfer has ended, or fails because the port is closed.
    }
  }

  private void serve(Socket socket, Handler handler) {
    try (socket) {
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      Exchange exchange = new Exchange(readUntil("\r\n\r\n", in), in, socket.getOutputStream());
      if (exchange.head().isEmpty()) {
        exchange.reply("400 Bad Request", 0);
      } else {
        handler.handle(exchange);
      }
    } catch (IOException | NumberFormatException e) {
      // The engine retries the request or reports the failure.
    } finally {
      connections.remove(socket);
    }
  }

  /**
   * Returns empty text for anything but HTTP, such as the TLS handshake that an engine tries first.
   */
  private static String readUntil(String end, InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end, text.length() - end.length()) < 0) {
      int next = in.read();
      if (next < (text.isEmpty() ? ' ' : 0) || text.length() == HEAD_BYTES_MAX) {
        return "";
      }
      text.append((char) next);
    }
    return text.toString();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : connections) {
      socket.close();
    }
  }
}
