package dev.swarm.cli.daemon.api.routes.event;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.ClientDisconnectDetector;
import dev.swarm.cli.daemon.api.http.HttpBodyCodec;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.network.EngineNetworkLookup;
import dev.swarm.cli.daemon.api.routes.network.NetworkIdTranslator;
import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.rpc.tls.CallingUser;
import io.grpc.Context;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Serves {@code /events} by merging the container engine's events and the swarm's into one stream.
 */
public final class EventRoutes {
  private final SwarmEventWatcher events;
  private final Optional<LocalEngineClient> engine;
  private final Clock clock;
  private final Context serving;
  private final Predicate<String> shown;

  public EventRoutes(
      SwarmEventWatcher events, Optional<LocalEngineClient> engine, Clock clock, Context serving) {
    this(events, engine, clock, serving, _ -> true);
  }

  /** Creates a route that omits the engine's event lines that {@code shown} rejects. */
  public EventRoutes(
      SwarmEventWatcher events,
      Optional<LocalEngineClient> engine,
      Clock clock,
      Context serving,
      Predicate<String> shown) {
    this.shown = shown;
    this.events = events;
    this.engine = engine;
    this.clock = clock;
    this.serving = serving;
  }

  private record EventLine(long timeNano, byte[] bytes) {}

  /**
   * The filters and time range of an {@code /events} request.
   *
   * @param now the request's time, which separates past events from live ones
   */
  private record EventQuery(
      ApiExchange exchange,
      EventFilter filter,
      QueryFilters engineFilters,
      Optional<Instant> since,
      Optional<Instant> until,
      Instant now) {
    boolean wantsPast() {
      return since.isPresent() || until.isPresent();
    }

    boolean wantsFuture() {
      return until.isEmpty() || !until.get().isBefore(now);
    }

    boolean isPast(SwarmEvent event) {
      return filter.matches(event)
          && since.filter(event.at()::isBefore).isEmpty()
          && until.filter(event.at()::isAfter).isEmpty();
    }

    String past() {
      Instant end = until.filter(now::isAfter).orElse(now);
      return target(since, Optional.of(end));
    }

    String future() {
      return target(Optional.of(now), until);
    }

    private String target(Optional<Instant> from, Optional<Instant> to) {
      StringBuilder target =
          new StringBuilder(exchange.request().getHttpURI().getPath()).append('?');
      from.ifPresent(
          time -> target.append("since=").append(UnixTimestampCodec.format(time)).append('&'));
      to.ifPresent(
          time -> target.append("until=").append(UnixTimestampCodec.format(time)).append('&'));
      if (!engineFilters.values().isEmpty()) {
        target.append("filters=").append(engineFilters.encoded());
      }
      return target.toString();
    }
  }

  public void stream(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange);
    requireAllowed(filters);
    EventQuery eventQuery =
        new EventQuery(
            apiExchange,
            new EventFilter(filters),
            forEngine(filters),
            apiExchange.parameter("since").map(text -> UnixTimestampCodec.parse("since", text)),
            apiExchange.parameter("until").map(text -> UnixTimestampCodec.parse("until", text)),
            clock.now());
    if (eventQuery.since().isPresent()
        && eventQuery.until().filter(eventQuery.since().get()::isAfter).isPresent()) {
      throw ApiErrorException.badRequest(
          "`since` time cannot be after `until` time: the time range is empty");
    }
    ClientEventQueue feed = new ClientEventQueue();
    Consumer<SwarmEvent> follower =
        event -> {
          if (eventQuery.filter().matches(event)) {
            feed.offer(line(event));
          }
        };
    List<SwarmEvent> last = events.subscribe(follower);
    try {
      List<EventLine> past = eventQuery.wantsPast() ? past(eventQuery, last) : List.of();
      if (eventQuery.wantsFuture()) {
        follow(eventQuery, past, feed);
      } else {
        write(apiExchange, past);
      }
    } finally {
      events.unsubscribe(follower);
    }
  }

  /** All clients share the daemon's own watch, so its events have the labels that are hidden. */
  private static void requireAllowed(QueryFilters filters) {
    try {
      new Permissions(CallingUser.current()).requireLabelFilter(filters.pairs("label"));
    } catch (RejectedException e) {
      throw new ApiErrorException(403, e.rejection().message());
    }
  }

  /** A stream of only the swarm's events, such as the dashboard's, outlasts the engine. */
  private boolean asksEngine(QueryFilters filters) {
    return engine.isPresent() && !filters.get("scope").equals(List.of(SwarmEvent.SCOPE));
  }

  private QueryFilters forEngine(QueryFilters filters) {
    return asksEngine(filters) && filters.has("network")
        ? new NetworkIdTranslator(new EngineNetworkLookup(engine.orElseThrow()).swarmInstances())
            .forEngine(filters)
        : filters;
  }

  private List<EventLine> past(EventQuery eventQuery, List<SwarmEvent> last) {
    List<EventLine> lines = new ArrayList<>();
    last.stream()
        .filter(eventQuery::isPast)
        .forEach(event -> lines.add(new EventLine(event.timeNano(), line(event))));
    if (asksEngine(eventQuery.engineFilters())) {
      try (LocalEngineClient.StreamingResponse reply =
          engine.orElseThrow().stream(eventQuery.past())) {
        eachLine(reply, text -> lines.add(new EventLine(timeNano(text), bytes(text))));
      } catch (IOException e) {
        throw ApiErrorException.unavailable(String.valueOf(e.getMessage()));
      }
    }
    lines.sort(Comparator.comparingLong(EventLine::timeNano));
    return lines;
  }

  private static void write(ApiExchange apiExchange, List<EventLine> past) throws IOException {
    try (OutputStream out = apiExchange.stream("application/json")) {
      for (EventLine eventLine : past) {
        out.write(eventLine.bytes());
      }
    }
  }

  private void follow(EventQuery eventQuery, List<EventLine> past, ClientEventQueue feed)
      throws IOException {
    Optional<LocalEngineClient.StreamingResponse> live = live(eventQuery);
    Request client = eventQuery.exchange().request();
    ClientDisconnectDetector watch = new ClientDisconnectDetector(client, feed::end);
    Context.CancellationListener stopping = _ -> feed.fail("the daemon is stopping");
    serving.addListener(stopping, Runnable::run);
    Scheduler.Task timer = endAtUntil(eventQuery, client.getComponents().getScheduler(), feed);
    try {
      OutputStream out = eventQuery.exchange().stream("application/json");
      live.ifPresent(
          reply -> client.getComponents().getExecutor().execute(() -> copy(reply, feed)));
      watch.start();
      for (EventLine eventLine : past) {
        out.write(eventLine.bytes());
      }
      for (byte[] line = feed.next(); line.length > 0; line = feed.next()) {
        out.write(line);
      }
      // Not closed after a failure, because the client would take that for a complete response.
      out.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the daemon is stopping");
    } finally {
      var _ = timer.cancel();
      serving.removeListener(stopping);
      watch.stop();
      if (live.isPresent()) {
        live.get().close();
      }
    }
  }

  private static Scheduler.Task endAtUntil(
      EventQuery eventQuery, Scheduler scheduler, ClientEventQueue feed) {
    if (eventQuery.until().isEmpty()) {
      return () -> true;
    }
    long millis = Duration.between(eventQuery.now(), eventQuery.until().get()).toMillis();
    return scheduler.schedule(feed::end, millis, TimeUnit.MILLISECONDS);
  }

  private Optional<LocalEngineClient.StreamingResponse> live(EventQuery eventQuery) {
    if (!asksEngine(eventQuery.engineFilters())) {
      return Optional.empty();
    }
    try {
      return Optional.of(engine.orElseThrow().stream(eventQuery.future()));
    } catch (IOException e) {
      throw ApiErrorException.unavailable(String.valueOf(e.getMessage()));
    }
  }

  private void copy(LocalEngineClient.StreamingResponse reply, ClientEventQueue feed) {
    try {
      eachLine(reply, text -> feed.offer(bytes(text)));
    } catch (IOException e) {
      feed.fail("the connection to the container engine was lost");
    } finally {
      feed.end();
    }
  }

  private void eachLine(LocalEngineClient.StreamingResponse reply, Consumer<String> to)
      throws IOException {
    NetworkEventTranslator networks =
        new NetworkEventTranslator(new EngineNetworkLookup(engine.orElseThrow()));
    BufferedReader reader =
        new BufferedReader(new InputStreamReader(reply.body(), StandardCharsets.UTF_8));
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      if (!line.isBlank() && shown.test(line)) {
        to.accept(networks.translate(line));
      }
    }
  }

  private static long timeNano(String line) {
    return HttpBodyCodec.parse(line).path("timeNano").asLong();
  }

  private static byte[] line(SwarmEvent event) {
    return bytes(event.json().toString());
  }

  private static byte[] bytes(String line) {
    return (line + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
