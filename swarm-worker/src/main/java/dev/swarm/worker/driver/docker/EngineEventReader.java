package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.swarm.core.base.io.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the engine's {@code /events} stream, and reconnects with backoff when it ends. */
final class EngineEventReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineEventReader.class);
  private static final Backoff RECONNECTS =
      new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

  private final EngineApi api;
  private final String path;
  private final Runnable opened;
  private final Runnable onNoResponse;
  private final Consumer<JsonNode> event;
  private volatile @Nullable EngineConnection stream;
  private volatile boolean closed;

  /**
   * Creates a reader.
   *
   * @param filters the event filters, as JSON
   * @param opened called after each connect, since events may have been missed; runs on the
   *     stream's thread, like {@code event}
   * @param onNoResponse called for each attempt that the engine does not answer
   */
  EngineEventReader(
      EngineApi api,
      String filters,
      Runnable opened,
      Runnable onNoResponse,
      Consumer<JsonNode> event) {
    this.api = api;
    this.path = "/events?filters=" + EngineApi.escape(filters);
    this.opened = opened;
    this.onNoResponse = onNoResponse;
    this.event = event;
  }

  /** Starts reading events on {@code executor}, which must not queue tasks. */
  void start(Executor executor) {
    executor.execute(this::run);
  }

  private void run() {
    Duration wait = RECONNECTS.first();
    while (!closed) {
      try (EngineConnection events = api.stream("GET", path, Map.of())) {
        stream = events;
        wait = RECONNECTS.first();
        api.settings().streamOpened();
        try {
          opened.run();
          read(events);
        } finally {
          api.settings().streamEnded();
        }
      } catch (ApiException | IOException e) {
        if (!closed && wait.equals(RECONNECTS.first())) {
          LOG.warn(
              "lost the connection to Docker Engine's event stream, reconnecting: {}",
              e.getMessage());
        }
        if (!(e instanceof ApiException refusal) || refusal.isUnanswered()) {
          onNoResponse.run();
        }
      } catch (RuntimeException e) {
        LOG.error("internal error while reading Docker Engine's events; reconnecting", e);
        wait = RECONNECTS.max();
      }
      try {
        Thread.sleep(wait);
      } catch (InterruptedException e) {
        return;
      }
      wait = RECONNECTS.after(wait);
    }
  }

  private void read(EngineConnection events) throws IOException {
    try (MappingIterator<JsonNode> iterator =
        EngineApi.JSON.readerFor(JsonNode.class).readValues(events.reply().body())) {
      while (!closed && iterator.hasNextValue()) {
        deliver(iterator.nextValue());
      }
    }
  }

  /** Logs a handler's exception, so that later events still arrive. */
  private void deliver(JsonNode what) {
    try {
      event.accept(what);
    } catch (RuntimeException e) {
      LOG.error("cannot handle a Docker Engine event; skipping the event", e);
    }
  }

  @Override
  public void close() {
    closed = true;
    EngineConnection open = stream;
    if (open != null) {
      open.close();
    }
  }
}
