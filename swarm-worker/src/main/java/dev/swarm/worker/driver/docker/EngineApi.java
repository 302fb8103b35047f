package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.http.HttpReply;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

/**
 * A blocking, thread-safe JSON client for the local Docker Engine API. Each call opens a new
 * connection, so none goes stale when the engine restarts.
 */
public final class EngineApi implements AutoCloseable {

  static final ObjectMapper JSON = new ObjectMapper();
  private static final int ERROR_BYTES_MAX = 1 << 20;
  private static final int REPLY_BYTES_MAX = 64 << 20;

  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

  private final URI address;
  private final Duration callTimeout;
  private final SocketActivationGuard activation;
  private final EngineSettings settings = new EngineSettings(() -> get("/info"));
  private final VolumeLister volumes = new VolumeLister(this::get);

  /** Runs calls on separate threads, so that they can be interrupted after a timeout. */
  private final ExecutorService callers = NodeThreads.executor("docker-call");

  /** Creates a client for the engine at {@code unix:///path} or {@code tcp://host:port}. */
  public EngineApi(URI engine) {
    this(engine, CALL_TIMEOUT);
  }

  public EngineApi(URI engine, Duration callTimeout) {
    if (!"unix".equals(engine.getScheme()) && engine.getHost() == null) {
      throw new IllegalArgumentException(
          "invalid engine address " + engine + ": use unix:///path or tcp://host:port");
    }
    this.address = engine;
    this.activation = new SocketActivationGuard(engine);
    this.callTimeout = callTimeout;
  }

  boolean isClosed() {
    return callers.isShutdown();
  }

  EngineSettings settings() {
    return settings;
  }

  VolumeLister volumes() {
    return volumes;
  }

  URI address() {
    return address;
  }

  public JsonNode get(String path) {
    return get(path, Map.of());
  }

  public JsonNode get(String path, Map<String, String> headers) {
    return call("GET", path, headers, "");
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
    return call("POST", path, Map.of(), "");
  }

  /** Sends a GET, and returns the response headers with lower-case names. */
  public Map<String, String> headers(String path) {
    return within(() -> headersOf(path), _ -> {});
  }

  private Map<String, String> headersOf(String path) {
    try (EngineConnection response = stream("GET", path, Map.of())) {
      return response.reply().headers();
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
    EngineConnection response =
        within(() -> stream("GET", path, Map.of()), EngineConnection::close);
    return new Followed(response.reply().body(), response);
  }

  public JsonNode post(String path, JsonNode body) {
    return call("POST", path, Map.of(), body.toString());
  }

  /** Sends a body that is not JSON. */
  void post(String path, byte[] body) {
    var _ = within(() -> reply("POST", path, Map.of(), body), node -> {});
  }

  JsonNode postWithoutTimeout(String path) {
    return reply("POST", path, Map.of(), new byte[0]);
  }

  JsonNode postWithoutTimeout(String path, JsonNode body) {
    return reply("POST", path, Map.of(), body.toString().getBytes(StandardCharsets.UTF_8));
  }

  public JsonNode delete(String path) {
    return call("DELETE", path, Map.of(), "");
  }

  /**
   * Sends a request without a timeout and returns the streaming response, which the caller must
   * close.
   */
  EngineConnection stream(String method, String path, Map<String, String> headers) {
    return send(method, path, headers, new byte[0]);
  }

  private JsonNode call(String method, String path, Map<String, String> headers, String json) {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    return within(() -> reply(method, path, headers, body), node -> {});
  }

  /**
   * Runs {@code call} on another thread, and interrupts that thread after the call timeout.
   *
   * @param unwanted disposes of a result that arrives too late
   */
  private <T> T within(Supplier<T> call, Consumer<T> unwanted) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<?> caller =
        started(() -> {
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

  private JsonNode reply(String method, String path, Map<String, String> headers, byte[] body) {
    try (EngineConnection response = send(method, path, headers, body)) {
      byte[] bytes = response.reply().body().readNBytes(REPLY_BYTES_MAX + 1);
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

  private EngineConnection send(
      String method, String path, Map<String, String> headers, byte[] body) {
    if (activation.wouldStartEngine()) {
      throw ApiException.unanswered("the engine cannot be reached", SocketActivationGuard.STOPPED);
    }
    try {
      EngineConnection response = EngineConnection.send(address, method, path, headers, body);
      if (response.reply().status() >= 400) {
        try (response) {
          throw error(response.reply());
        }
      }
      return response;
    } catch (IOException e) {
      throw ApiException.unanswered("the engine cannot be reached", Reason.of(e));
    }
  }

  private static ApiException error(HttpReply response) {
    String text;
    try (InputStream body = response.body()) {
      text = new String(body.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      text = "";
    }
    return new ApiException(response.status(), message(text, response.status()));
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
  }
}
