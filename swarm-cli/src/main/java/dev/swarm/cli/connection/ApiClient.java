package dev.swarm.cli.connection;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.host.http.HttpReply;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls one daemon's Docker Engine API, on unversioned paths. Connects lazily and reuses
 * connections. Only {@link #get} and {@link #postIdempotent} ever send a request twice.
 * Thread-safe.
 *
 * <p>Requests throw {@link DaemonUnreachableException} if the connection fails, {@link
 * DaemonErrorException} for a status of 400 or higher, and another {@link IOException} for other
 * I/O errors.
 */
public final class ApiClient implements Closeable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The response timeout. It is long because a join request may wait for an unreachable manager.
   */
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(2);

  /** The time after which a GET request is sent to another manager, if one is left. */
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(15);

  /** After this time, a router may have dropped an idle connection without notice. */
  private static final Duration TRUSTED_IDLE_MAX = Duration.ofSeconds(30);

  /** The requests must fit into the transport's buffers, because no response is read meanwhile. */
  private static final int PIPELINED_MAX = 64;

  private static final int UNAVAILABLE = 503;
  private static final Duration FOREVER = Duration.ZERO;
  private static final String UNKNOWN_ROUTE_HINT =
      ": this command needs the Swarm daemon in the client's version, not Docker Engine or an older"
          + " daemon";

  private static final int ERROR_BYTES_MAX = 1024 * 1024;

  private final Endpoint endpoint;
  private final Map<String, JsonNode> prefetched = new ConcurrentHashMap<>();
  private @Nullable HttpConnection idle;
  private @Nullable PendingConnection pending;

  public ApiClient(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /** Starts to connect to a remote daemon. The first request reports a failure. */
  public synchronized void connectInBackground() {
    if (endpoint.isRemote() && idle == null && pending == null) {
      pending = new PendingConnection(endpoint, CONNECT_TIMEOUT);
    }
  }

  /**
   * Sends independent GET requests to a remote daemon in one round trip. Each successful response
   * answers one call of {@link #get(RequestTarget)}, unless another request was sent in between.
   */
  public void prefetch(List<RequestTarget> targets) throws IOException {
    if (!endpoint.isRemote() || targets.size() < 2) {
      return;
    }
    HttpConnection kept = takeIdle();
    HttpConnection connection = kept != null ? kept : endpoint.open(CONNECT_TIMEOUT);
    boolean reusable = true;
    for (int from = 0; reusable && from < targets.size(); from += PIPELINED_MAX) {
      reusable =
          pipeline(
              connection, targets.subList(from, Math.min(targets.size(), from + PIPELINED_MAX)));
    }
    release(connection, reusable);
  }

  /** Returns whether the connection is still usable. {@link #get} repeats the failed requests. */
  private boolean pipeline(HttpConnection connection, List<RequestTarget> targets) {
    Duration timeout = endpoint.alternatives() > 0 ? FAILOVER_TIMEOUT : REPLY_TIMEOUT;
    try {
      connection.sendAll(targets, timeout);
      for (RequestTarget target : targets) {
        HttpReply reply = connection.receive(timeout);
        if (reply.status() < 400) {
          prefetched.put(target.toString(), Json.read(reply.body()));
        } else {
          var _ = reply.body().readNBytes(ERROR_BYTES_MAX);
        }
        // Without a leader, each further response could take as long as an election.
        if (reply.status() == UNAVAILABLE || !connection.isReusableAfter(reply)) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  public JsonNode get(RequestTarget requestTarget) throws IOException {
    JsonNode response = prefetched.remove(requestTarget.toString());
    return response != null ? response : get(requestTarget, Map.of());
  }

  public JsonNode get(RequestTarget requestTarget, Map<String, String> headers) throws IOException {
    int alternatives = endpoint.alternatives();
    while (true) {
      HttpConnection kept = takeIdle();
      HttpConnection connection = kept != null ? kept : endpoint.open(CONNECT_TIMEOUT);
      try {
        Duration timeout = alternatives > 0 ? FAILOVER_TIMEOUT : REPLY_TIMEOUT;
        return answer(connection, "GET", requestTarget, headers, null, timeout);
      } catch (DaemonErrorException e) {
        if (e.status() != UNAVAILABLE || alternatives-- == 0 || keepIdleIfUsable()) {
          throw e;
        }
      } catch (IOException e) {
        // The daemon may have closed the idle connection. A GET is safe to retry.
        if (kept == null && alternatives-- == 0) {
          throw e;
        }
      }
    }
  }

  public JsonNode post(RequestTarget requestTarget, @Nullable JsonNode body) throws IOException {
    return post(requestTarget, body, Map.of());
  }

  public JsonNode post(
      RequestTarget requestTarget, @Nullable JsonNode body, Map<String, String> headers)
      throws IOException {
    return upload(requestTarget, body == null ? null : json(body), headers);
  }

  /** Like {@link #post}, for a request that may arrive twice. That saves the connection's check. */
  public JsonNode postIdempotent(RequestTarget requestTarget, JsonNode body) throws IOException {
    return postIdempotent(requestTarget, () -> json(body));
  }

  /** Like the other {@code postIdempotent}, with a body of any content type. */
  public JsonNode postIdempotent(RequestTarget requestTarget, Supplier<@Nullable RequestBody> body)
      throws IOException {
    // With several managers, the check also detects one that has stopped responding or lost its
    // leader.
    HttpConnection kept = endpoint.isRemote() && endpoint.alternatives() == 0 ? takeIdle() : null;
    if (kept != null && kept.sinceLastResponse().compareTo(TRUSTED_IDLE_MAX) > 0) {
      release(kept, true);
    } else if (kept != null) {
      try {
        return answer(kept, "POST", requestTarget, Map.of(), body.get(), REPLY_TIMEOUT);
      } catch (DaemonErrorException e) {
        throw e;
      } catch (IOException lost) {
        return repeat(requestTarget, body.get(), lost);
      }
    }
    return upload(requestTarget, body.get(), Map.of());
  }

  private JsonNode repeat(RequestTarget requestTarget, @Nullable RequestBody body, IOException lost)
      throws IOException {
    try {
      return upload(requestTarget, body, Map.of());
    } catch (DaemonUnreachableException e) {
      // That type would tell the caller that the request has not arrived.
      lost.addSuppressed(e);
      throw lost;
    }
  }

  /** Like {@link #post}, for an operation that may take arbitrarily long. */
  public JsonNode postWithoutTimeout(RequestTarget requestTarget, JsonNode body)
      throws IOException {
    return postWithoutTimeout(requestTarget, json(body));
  }

  /** Like {@link #upload}, for an operation that may take arbitrarily long. */
  public JsonNode postWithoutTimeout(RequestTarget requestTarget, RequestBody body)
      throws IOException {
    return answer(connection(), "POST", requestTarget, Map.of(), body, FOREVER);
  }

  /** Posts a body of any content type and returns the JSON response. */
  public JsonNode upload(
      RequestTarget requestTarget, @Nullable RequestBody body, Map<String, String> headers)
      throws IOException {
    return answer(connection(), "POST", requestTarget, headers, body, REPLY_TIMEOUT);
  }

  private static RequestBody json(JsonNode body) {
    return RequestBody.json(Json.text(body).getBytes(StandardCharsets.UTF_8));
  }

  public FileDownloadResponse download(RequestTarget requestTarget, JsonNode body)
      throws IOException {
    return download(requestTarget, json(body), REPLY_TIMEOUT);
  }

  /** Like {@link #download}, for an operation that may take arbitrarily long. */
  public FileDownloadResponse downloadWithoutTimeout(RequestTarget requestTarget)
      throws IOException {
    return download(requestTarget, null, FOREVER);
  }

  private FileDownloadResponse download(
      RequestTarget requestTarget, @Nullable RequestBody body, Duration timeout)
      throws IOException {
    HttpConnection connection = connection();
    try {
      HttpReply reply =
          connection.exchange("POST", requestTarget.toString(), Map.of(), body, timeout);
      check(reply);
      return new FileDownloadResponse(connection, reply);
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** Posts {@code body} on a new connection, which then switches to {@code protocol}. */
  public UpgradedConnection upgrade(RequestTarget requestTarget, JsonNode body, String protocol)
      throws IOException {
    HttpConnection connection = connection();
    try {
      Map<String, String> headers = Map.of("Connection", "Upgrade", "Upgrade", protocol);
      HttpReply reply =
          connection.exchange("POST", requestTarget.toString(), headers, json(body), REPLY_TIMEOUT);
      check(reply);
      if (reply.status() != HttpReply.SWITCHING_PROTOCOLS) {
        throw new IOException("the daemon did not switch the connection to " + protocol);
      }
      return connection.upgraded();
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  public JsonNode put(RequestTarget requestTarget, JsonNode body) throws IOException {
    return answer(connection(), "PUT", requestTarget, Map.of(), json(body), REPLY_TIMEOUT);
  }

  public JsonNode delete(RequestTarget requestTarget) throws IOException {
    return answer(connection(), "DELETE", requestTarget, Map.of(), null, REPLY_TIMEOUT);
  }

  /**
   * Sends a GET request and streams the response without a timeout. Closing the stream closes the
   * connection.
   */
  public InputStream stream(RequestTarget requestTarget) throws IOException {
    return stream(requestTarget, FOREVER);
  }

  /** Like {@link #stream(RequestTarget)}, but a read fails after {@code timeout} without data. */
  public InputStream stream(RequestTarget requestTarget, Duration timeout) throws IOException {
    HttpConnection connection = connection();
    try {
      HttpReply reply =
          connection.exchange("GET", requestTarget.toString(), Map.of(), null, timeout);
      check(reply);
      return new ConnectionClosingStream(reply.body(), connection);
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** Returns a new connection, on which the caller speaks HTTP itself. */
  public UpgradedConnection dial() throws IOException {
    return endpoint.open(CONNECT_TIMEOUT).upgraded();
  }

  /**
   * Returns a connection for a request that cannot be repeated, so it must be known to work. A new
   * local connection is as cheap as checking an idle one.
   */
  private HttpConnection connection() throws IOException {
    HttpConnection kept = endpoint.isRemote() && keepIdleIfUsable() ? takeIdle() : null;
    return kept != null ? kept : endpoint.open(CONNECT_TIMEOUT);
  }

  private boolean keepIdleIfUsable() throws IOException {
    HttpConnection kept = takeIdle();
    if (kept == null) {
      return false;
    }
    boolean usable = endpoint.isUsable(kept);
    release(kept, usable);
    return usable;
  }

  /** Every request to a remote daemon begins here. */
  private synchronized @Nullable HttpConnection takeIdle() throws IOException {
    prefetched.clear();
    PendingConnection opening = pending;
    if (opening != null) {
      pending = null;
      return opening.await();
    }
    HttpConnection kept = idle;
    idle = null;
    return kept;
  }

  private synchronized void release(HttpConnection connection, boolean reusable)
      throws IOException {
    if (!reusable) {
      endpoint.avoid(connection);
    }
    if (reusable && idle == null) {
      idle = connection;
    } else {
      connection.close();
    }
  }

  private JsonNode answer(
      HttpConnection connection,
      String method,
      RequestTarget requestTarget,
      Map<String, String> headers,
      @Nullable RequestBody body,
      Duration timeout)
      throws IOException {
    boolean reusable = false;
    try {
      HttpReply reply =
          connection.exchange(method, requestTarget.toString(), headers, body, timeout);
      try {
        check(reply);
      } catch (DaemonErrorException e) {
        reusable = connection.isReusableAfter(reply);
        throw e;
      }
      JsonNode answer = Json.read(reply.body());
      reusable = connection.isReusableAfter(reply);
      return answer;
    } finally {
      release(connection, reusable);
    }
  }

  static void check(HttpReply reply) throws IOException {
    if (reply.status() < 400) {
      return;
    }
    String text =
        new String(reply.body().readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip();
    String message = message(reply, text);
    DaemonErrorException error =
        new DaemonErrorException(reply.status(), DockerCommandHintRewriter.of(message), message);
    throw error.isUnknownRoute()
        ? new DaemonErrorException(reply.status(), message + UNKNOWN_ROUTE_HINT, message)
        : error;
  }

  private static String message(HttpReply reply, String text) {
    if (text.startsWith("{")) {
      try {
        String message = Json.parse(text).path("message").asText();
        if (!message.isBlank()) {
          return message.strip();
        }
      } catch (IOException e) {
        // The body is not JSON, so use it as the message.
        return text;
      }
    }
    return text.isEmpty() ? "status " + reply.status() + " with no error message" : text;
  }

  @Override
  public synchronized void close() throws IOException {
    if (pending != null) {
      pending.close();
      pending = null;
    }
    HttpConnection kept = takeIdle();
    if (kept != null) {
      kept.close();
    }
  }

  private static final class ConnectionClosingStream extends java.io.FilterInputStream {
    private final HttpConnection connection;

    ConnectionClosingStream(InputStream body, HttpConnection connection) {
      super(body);
      this.connection = connection;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      try {
        return in.read(into, offset, length);
      } catch (EOFException e) {
        throw reasonFor(e);
      }
    }

    /** A manager cuts off a revoked user's stream, and only a new connection can say why. */
    private IOException reasonFor(EOFException end) {
      Endpoint manager = connection.endpoint();
      if (manager.isRemote() && !manager.usesSsh()) {
        try {
          manager.open(CONNECT_TIMEOUT).close();
        } catch (IOException e) {
          return e instanceof DaemonErrorException ? e : end;
        }
      }
      return end;
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
