package dev.swarm.cli.connection;

import dev.swarm.host.http.HttpReply;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request to a daemon whose response can be forwarded as it arrives. Error statuses are
 * returned, not thrown. Uses its own connection; any thread may call {@link #close} to abort
 * reading.
 */
public final class StreamingHttpExchange implements Closeable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final HttpConnection connection;
  private final HttpReply reply;

  private StreamingHttpExchange(HttpConnection connection, HttpReply reply) {
    this.connection = connection;
    this.reply = reply;
  }

  /**
   * Sends the request and waits for the response headers without a timeout.
   *
   * @param body a JSON body, or null
   * @throws DaemonUnreachableException if the connection fails
   */
  public static StreamingHttpExchange begin(
      Endpoint endpoint,
      String method,
      RequestTarget requestTarget,
      Map<String, String> headers,
      byte @Nullable [] body)
      throws IOException {
    HttpConnection connection = endpoint.open(CONNECT_TIMEOUT);
    try {
      return new StreamingHttpExchange(
          connection,
          connection.exchange(
              method,
              requestTarget.toString(),
              headers,
              body == null ? null : RequestBody.json(body),
              Duration.ZERO));
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  public HttpReply reply() {
    return reply;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
