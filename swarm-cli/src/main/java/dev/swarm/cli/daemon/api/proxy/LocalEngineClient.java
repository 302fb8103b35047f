package dev.swarm.cli.daemon.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ProxiedRequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Server;

/**
 * A client for the local container engine, which serves all non-swarm API requests. Thread-safe;
 * calls block.
 */
public interface LocalEngineClient {
  /**
   * Lets this client hook into the daemon's API server, for example to proxy HTTP/2. Called once,
   * after the server has its connectors and before it starts.
   */
  void startWith(Server server);

  /**
   * Returns the engine's last reported version information, or empty if it has never answered.
   * Blocks for seconds at most.
   */
  Optional<EngineVersionInfo> facts();

  /**
   * Sends a GET to the engine and returns the JSON response.
   *
   * @param target the encoded path and query, including any version prefix
   * @throws ApiErrorException the engine's error, or 503 if the connection fails
   */
  JsonNode get(String target);

  /** Like {@link #get(String)}, with request headers. */
  JsonNode get(String target, Map<String, String> headers);

  /**
   * Like {@link #get}, for a request that must also work while the engine is stopped or hangs.
   *
   * @param unanswered gives the result, from the error message, if the engine has not answered
   *     within seconds
   */
  JsonNode getOr(String target, Function<String, JsonNode> unanswered);

  JsonNode post(String target);

  /** Like {@link #get}, but sends a POST. An empty response yields a missing node. */
  JsonNode post(String target, JsonNode body);

  /** Like {@link #get}, but sends a DELETE and discards the response. */
  void delete(String target);

  /**
   * Sends a GET and returns the response as a stream, which may never end.
   *
   * @throws ApiErrorException the engine's error
   * @throws IOException if the connection fails, with a message for the user
   */
  StreamingResponse stream(String target) throws IOException;

  /**
   * Returns a Jetty handler that proxies requests to the container engine, and may take over the
   * client's connection. Requests must still have their API version prefix, and a body that was
   * already read must be in the attribute {@link ProxiedRequestEncoder#BODY}.
   */
  Handler passThrough();

  /** A streamed response body from the engine. Closing it, from any thread, aborts the request. */
  interface StreamingResponse extends Closeable {
    InputStream body();
  }
}
