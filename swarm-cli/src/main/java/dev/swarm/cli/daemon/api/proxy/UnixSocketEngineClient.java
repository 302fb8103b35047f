package dev.swarm.cli.daemon.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.core.api.Clock;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.EngineApi;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.component.LifeCycle;

/**
 * A client for the local container engine's unix socket. It caches the engine's version
 * information.
 */
public final class UnixSocketEngineClient implements LocalEngineClient {
  private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(500);

  /**
   * For {@link #getOr} and the first version query, which have no cached answer to fall back on.
   */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration CACHE_TTL = Duration.ofSeconds(10);
  private static final Duration FAILURE_CACHE_TTL = Duration.ofSeconds(1);

  private record CachedVersionInfo(
      Optional<EngineVersionInfo> facts, long askedNanos, Duration lasts) {
    boolean isFresh(long nanos) {
      return nanos - askedNanos < lasts.toNanos();
    }
  }

  private final Path socket;
  private final Clock clock;
  private final EngineApi calls;
  private final EngineApi shortTimeoutClient;
  private final EngineApi refreshClient;
  private final ReentrantLock refreshLock = new ReentrantLock();
  private volatile CachedVersionInfo cached =
      new CachedVersionInfo(Optional.empty(), 0, Duration.ZERO);

  public UnixSocketEngineClient(Path socket, Clock clock) {
    this.socket = socket;
    this.clock = clock;
    URI engine = URI.create("unix://" + socket);
    calls = new EngineApi(engine);
    shortTimeoutClient = new EngineApi(engine, SHORT_TIMEOUT);
    refreshClient = new EngineApi(engine, REFRESH_TIMEOUT);
  }

  @Override
  public void startWith(Server server) {
    Http2ProxyConnectionFactory.install(server, socket);
    server.addEventListener(
        new LifeCycle.Listener() {
          @Override
          public void lifeCycleStopped(LifeCycle stopped) {
            calls.close();
            shortTimeoutClient.close();
            refreshClient.close();
          }
        });
  }

  @Override
  public Optional<EngineVersionInfo> facts() {
    CachedVersionInfo now = cached;
    if (now.isFresh(clock.nanoTime())) {
      return now.facts();
    }
    if (now.facts().isEmpty()) {
      refreshLock.lock();
    } else if (!refreshLock.tryLock()) {
      return now.facts();
    }
    try {
      if (!cached.isFresh(clock.nanoTime())) {
        cached = renewed(cached.facts());
      }
      return cached.facts();
    } finally {
      refreshLock.unlock();
    }
  }

  private CachedVersionInfo renewed(Optional<EngineVersionInfo> old) {
    Optional<EngineVersionInfo> asked = ask(old.isEmpty() ? shortTimeoutClient : refreshClient);
    return asked.isPresent()
        ? new CachedVersionInfo(asked, clock.nanoTime(), CACHE_TTL)
        : new CachedVersionInfo(old, clock.nanoTime(), FAILURE_CACHE_TTL);
  }

  private static Optional<EngineVersionInfo> ask(EngineApi engine) {
    try {
      return Optional.of(EngineVersionInfo.of(engine.get("/version"), engine.headers("/_ping")));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  @Override
  public JsonNode get(String target) {
    return answer(() -> calls.get(target));
  }

  @Override
  public JsonNode get(String target, Map<String, String> headers) {
    return answer(() -> calls.get(target, headers));
  }

  @Override
  public JsonNode getOr(String target, Function<String, JsonNode> unanswered) {
    try {
      return shortTimeoutClient.get(target);
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        return unanswered.apply(engineUnreachable(e).message());
      }
      throw new ApiErrorException(e.status(), e.text());
    }
  }

  @Override
  public JsonNode post(String target) {
    return answer(() -> calls.post(target));
  }

  @Override
  public JsonNode post(String target, JsonNode body) {
    return answer(() -> calls.post(target, body));
  }

  @Override
  public void delete(String target) {
    var _ = answer(() -> calls.delete(target));
  }

  private <T> T answer(Supplier<T> call) {
    try {
      return call.get();
    } catch (ApiException e) {
      throw e.isUnanswered() ? engineUnreachable(e) : new ApiErrorException(e.status(), e.text());
    }
  }

  private ApiErrorException engineUnreachable(ApiException e) {
    return EngineProxyHandler.engineUnreachable(socket, new IOException(e.text(), e));
  }

  @Override
  public StreamingResponse stream(String target) throws IOException {
    try {
      return new EngineResponseStream(calls.follow(target));
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw new IOException(engineUnreachable(e).message(), e);
      }
      throw new ApiErrorException(e.status(), e.text());
    }
  }

  private record EngineResponseStream(EngineApi.Followed reply) implements StreamingResponse {
    @Override
    public InputStream body() {
      return reply.body();
    }

    @Override
    public void close() throws IOException {
      reply.close();
    }
  }

  @Override
  public Handler passThrough() {
    return new EngineProxyHandler(socket);
  }
}
