package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import dev.swarm.host.NodeThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking, thread-safe JSON client for the local Docker Engine API. It bypasses docker-java's
 * typed model, which lacks fields that services need. Each call opens a new connection, so none
 * goes stale when the engine restarts.
 */
public final class EngineApi implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineApi.class);
  static final ObjectMapper JSON = new ObjectMapper();
  private static final int ERROR_BYTES_MAX = 1 << 20;
  private static final int REPLY_BYTES_MAX = 64 << 20;

  /** Each open stream holds one connection. */
  private static final int CONNECTIONS_MAX = 4096;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

  private final DockerHttpClient client;
  private final URI address;
  private final Duration callTimeout;
  private final SocketActivationGuard activation;

  /** Runs calls on separate threads, so that they can be interrupted after a timeout. */
  private final ExecutorService callers = NodeThreads.executor("docker-call");

  /** Creates a client for the engine at {@code unix:///path} or {@code tcp://host:port}. */
  public EngineApi(URI engine) {
    this(engine, CALL_TIMEOUT);
  }

  public EngineApi(URI engine, Duration callTimeout) {
    // The client's own response timeouts have no effect on Unix sockets.
    client =
        new ZerodepDockerHttpClient.Builder()
            .dockerHost(engine)
            .maxConnections(CONNECTIONS_MAX)
            .connectionTimeout(CONNECT_TIMEOUT)
            .build();
    this.address = engine;
    this.activation = new SocketActivationGuard(engine);
    this.callTimeout = callTimeout;
  }

  URI address() {
    return address;
  }

  public JsonNode get(String path) {
    return call(request("GET", path).build());
  }

  public JsonNode get(String path, Map<String, String> headers) {
    return call(request("GET", path).putAllHeaders(headers).build());
  }

  /** Sends a GET, and returns empty if the engine answers with an error. */
  Optional<JsonNode> find(String path) {
    try {
      return Optional.of(get(path));
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public JsonNode post(String path) {
    return call(request("POST", path).build());
  }

  /** Sends a GET, and returns the response headers with lower-case names. */
  public Map<String, String> headers(String path) {
    return within(() -> headersOf(path), _ -> {});
  }

  private Map<String, String> headersOf(String path) {
    try (Response response = execute(request("GET", path).build())) {
      if (response.getStatusCode() >= 400) {
        throw error(response);
      }
      Map<String, String> headers = new HashMap<>();
      response
          .getHeaders()
          .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.getLast()));
      return headers;
    }
  }

  /** A streaming response. Closing it, from any thread, aborts the stream. */
  public record Followed(InputStream body, Closeable call) implements Closeable {
    @Override
    public void close() throws IOException {
      call.close();
    }
  }

  /** Opens a streaming GET. The call timeout applies only until the response begins. */
  public Followed follow(String path) {
    Response response = within(() -> stream("GET", path, Map.of()), EngineApi::closeUnwanted);
    return new Followed(new ResponseBodyStream(response), response);
  }

  public JsonNode post(String path, JsonNode body) {
    Request request =
        request("POST", path)
            .putHeader("Content-Type", "application/json")
            .bodyBytes(body.toString().getBytes(StandardCharsets.UTF_8))
            .build();
    return call(request);
  }

  JsonNode postWithoutTimeout(String path) {
    return reply(request("POST", path).build());
  }

  public JsonNode delete(String path) {
    return call(request("DELETE", path).build());
  }

  /**
   * Sends a request without a timeout and returns the streaming response, which the caller must
   * close.
   */
  Response stream(String method, String path, Map<String, String> headers) {
    Request request = request(method, path).putAllHeaders(headers).build();
    Response response = execute(request);
    if (response.getStatusCode() >= 400) {
      try (response) {
        throw error(response);
      }
    }
    return response;
  }

  private static Request.Builder request(String method, String path) {
    return Request.builder()
        .method(Request.Method.valueOf(method))
        .path(path)
        .putHeader("Connection", "close");
  }

  private JsonNode call(Request request) {
    return within(() -> reply(request), _ -> {});
  }

  /**
   * Runs {@code call} on another thread, and interrupts that thread after the call timeout.
   *
   * @param unwanted disposes of a result that arrives too late
   */
  private <T> T within(Supplier<T> call, Consumer<T> unwanted) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<?> caller =
        started(
            () -> {
              try {
                T value = call.get();
                if (!result.complete(value)) {
                  unwanted.accept(value);
                }
              } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.get(callTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw ApiException.unanswered(
          "the engine cannot be reached",
          "Docker Engine did not answer within " + callTimeout.toMillis() + " ms");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unanswered(
          "stopped waiting for Docker Engine's response", "the waiting thread was interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ApiException refusal) {
        throw refusal;
      }
      throw new IllegalStateException(e.getCause());
    } finally {
      if (result.cancel(false)) {
        var _ = caller.cancel(true);
      }
    }
  }

  private Future<?> started(Runnable call) {
    try {
      return callers.submit(call);
    } catch (RejectedExecutionException e) {
      throw ApiException.unanswered("the engine cannot be reached", "the swarm daemon is stopping");
    }
  }

  private static void closeUnwanted(Response response) {
    try {
      response.close();
    } catch (RuntimeException e) {
      LOG.debug(
          "cannot close a Docker Engine response that arrived after its request was abandoned", e);
    }
  }

  private JsonNode reply(Request request) {
    try (Response response = execute(request)) {
      if (response.getStatusCode() >= 400) {
        throw error(response);
      }
      InputStream body = response.getBody();
      byte[] bytes = body == null ? new byte[0] : body.readNBytes(REPLY_BYTES_MAX + 1);
      if (bytes.length > REPLY_BYTES_MAX) {
        throw new IOException(
            "Docker Engine's response is longer than " + REPLY_BYTES_MAX + " bytes");
      }
      return bytes.length == 0 ? MissingNode.getInstance() : JSON.readTree(bytes);
    } catch (IOException e) {
      throw ApiException.unanswered(
          "cannot read Docker Engine's response", String.valueOf(e.getMessage()));
    }
  }

  private Response execute(Request request) {
    if (activation.wouldStartEngine()) {
      throw ApiException.unanswered("the engine cannot be reached", SocketActivationGuard.STOPPED);
    }
    try {
      return client.execute(request);
    } catch (RuntimeException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw ApiException.unanswered(
          "the engine cannot be reached", String.valueOf(cause.getMessage()));
    }
  }

  private static ApiException error(Response response) {
    String text;
    try (InputStream body = response.getBody()) {
      text = new String(body.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      text = "";
    }
    return new ApiException(response.getStatusCode(), message(text, response.getStatusCode()));
  }

  private static String message(String text, int status) {
    try {
      JsonNode message = JSON.readTree(text).path("message");
      if (message.isTextual() && !message.asText().isEmpty()) {
        return message.asText();
      }
    } catch (JsonProcessingException e) {
      // Not every engine returns its errors as JSON.
    }
    return text.isEmpty() ? "Docker Engine returned HTTP status " + status : text;
  }

  static String escape(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Override
  public void close() {
    var _ = callers.shutdownNow();
    try {
      client.close();
    } catch (IOException e) {
      throw new ApiException(
          0, "cannot close the HTTP client for Docker Engine: " + e.getMessage());
    }
  }
}
