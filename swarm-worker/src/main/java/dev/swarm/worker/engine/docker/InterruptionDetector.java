package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.Interruption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether a container that exited with code 0 chose to. Its state does not tell, and this
 * daemon may not have been running, so the evidence is the host's boot time and the recent events
 * that Docker Engine keeps in memory. Without evidence, the exit counts as chosen.
 */
record InterruptionDetector(EngineApi api) {
  private static final int EVENTS_KEPT = 256;

  /** By number, the signals that ask a program to reload, unless one is its stop signal. */
  private static final Map<String, String> RELOAD_SIGNALS =
      Map.of("1", "HUP", "10", "USR1", "12", "USR2");

  private static final String BOOT_TIME = "btime ";

  /** Adds the interruption, if there was one. Throws if the engine does not respond. */
  InspectedContainer explain(InspectedContainer container) {
    return container.exitedWithZero()
        ? new InspectedContainer(container.inspected(), find(container))
        : container;
  }

  private Optional<Interruption> find(InspectedContainer container) {
    if (time(container.finishedAt()).filter(InterruptionDetector::precedesBoot).isPresent()) {
      return Optional.of(Interruption.HOST_SHUTDOWN);
    }
    JsonNode info = api.find("/info").orElseGet(EngineApi.JSON::missingNode);
    // Podman, which has no overlay driver, may keep no events, and its containers outlive it.
    boolean docker =
        info.at("/Plugins/Network")
            .valueStream()
            .anyMatch(driver -> driver.asText().equals("overlay"));
    return time(info.path("SystemTime").asText())
        .filter(_ -> docker)
        .flatMap(this::eventsUntil)
        .flatMap(events -> judge(container, events, info.path("LiveRestoreEnabled").asBoolean()));
  }

  private static Optional<Interruption> judge(
      InspectedContainer container, List<JsonNode> events, boolean liveRestore) {
    List<JsonNode> own =
        events.stream()
            .filter(event -> event.at("/Actor/ID").asText().equals(container.id()))
            .toList();
    if (own.stream().anyMatch(event -> isStopSignal(event, container.stopSignal()))) {
      return Optional.of(Interruption.SIGNAL);
    }
    // An engine closes its API before it stops its containers, so only its successor reports them.
    boolean earlierEngine =
        events.size() < EVENTS_KEPT
            && own.stream().noneMatch(event -> event.path("Action").asText().equals("die"));
    return earlierEngine && !liveRestore
        ? Optional.of(Interruption.ENGINE_SHUTDOWN)
        : Optional.empty();
  }

  private static boolean isStopSignal(JsonNode event, String stopSignal) {
    String number = event.at("/Actor/Attributes/signal").asText();
    String reload = RELOAD_SIGNALS.get(number);
    return event.path("Action").asText().equals("kill")
        && (reload == null || stopSignal.equals(reload) || stopSignal.equals(number));
  }

  /** {@code now} must be the engine's time, or the engine would wait for later events. */
  private Optional<List<JsonNode>> eventsUntil(Instant now) {
    String path =
        String.format(
            Locale.ROOT, "/events?since=1&until=%d.%09d", now.getEpochSecond(), now.getNano());
    try (EngineApi.Followed events = api.follow(path)) {
      return Optional.of(
          EngineApi.JSON.readerFor(JsonNode.class).<JsonNode>readValues(events.body()).readAll());
    } catch (IOException e) {
      throw ApiException.unanswered(
          "cannot read Docker Engine's events", String.valueOf(e.getMessage()));
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static boolean precedesBoot(Instant time) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
      return time.isAfter(Instant.EPOCH)
          && lines
              .filter(line -> line.startsWith(BOOT_TIME))
              .anyMatch(
                  line ->
                      time.getEpochSecond() < Long.parseLong(line.substring(BOOT_TIME.length())));
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<Instant> time(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
