package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.Interruption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether a container that exited with code 0 chose to. Its state does not tell, and this
 * daemon may not have been running, so the evidence is the host's boot time and the recent events
 * that Docker Engine keeps in memory. Without evidence, the exit counts as chosen.
 *
 * <p>Also finds out whether the code 255 is the container's. An engine that starts gives that code
 * to each container that has ended without it, whatever the container's own code was.
 */
record InterruptionDetector(EngineApi api) {
  private static final int CODE_OF_A_LOST_EXIT = 255;
  private static final int EVENTS_KEPT = 256;
  private static final int CLOCK_READS_MAX = 20;
  private static final int NEIGHBORS_MAX = 20;
  private static final int DEFAULT_STOP_SECONDS = 10;
  private static final Duration SHUTDOWN_MARGIN = Duration.ofSeconds(30);

  /** By number, the signals that do not ask a program to exit, unless one is its stop signal. */
  private static final Map<String, String> CONTROL_SIGNALS =
      Map.of(
          "1", "HUP", "10", "USR1", "12", "USR2", "14", "ALRM", "18", "CONT", "19", "STOP", "20",
          "TSTP", "28", "WINCH");

  private static final String BOOT_TIME = "btime ";

  /** Adds the interruption, if there was one. Throws if the engine does not respond. */
  InspectedContainer explain(InspectedContainer container) {
    if (container.exitedWith(0)) {
      return new InspectedContainer(container.inspected(), find(container));
    }
    return container.exitedWith(CODE_OF_A_LOST_EXIT) && lostItsExit(container)
        ? new InspectedContainer(container.inspected(), Optional.of(Interruption.ENGINE_SHUTDOWN))
        : container;
  }

  /** A container that ran before the boot was killed with its host, and so did not finish. */
  private boolean lostItsExit(InspectedContainer container) {
    JsonNode info = info();
    return isDockerEngine(info)
        && container.startedAt().filter(InterruptionDetector::precedesBoot).isEmpty()
        && !history(container, info).has(container, "die");
  }

  /** Podman, which has no overlay driver, may keep no events, and its containers outlive it. */
  private static boolean isDockerEngine(JsonNode info) {
    return info.at("/Plugins/Network")
        .valueStream()
        .anyMatch(driver -> driver.asText().equals("overlay"));
  }

  private Optional<Interruption> find(InspectedContainer container) {
    JsonNode info = info();
    boolean docker = isDockerEngine(info);
    History history = docker ? history(container, info) : History.UNKNOWN;
    if (history.of(container).anyMatch(event -> isStopSignal(event, container.stopSignal()))) {
      return Optional.of(Interruption.SIGNAL);
    }
    if (history.has(container, "die") || history.has(container, "start")) {
      return Optional.empty();
    }
    boolean rebooted =
        container.finishedAt().filter(InterruptionDetector::precedesBoot).isPresent();
    boolean stopsContainers = docker && !info.path("LiveRestoreEnabled").asBoolean();
    // An engine closes its API before it stops its containers, so only its successor reports them.
    if (!(rebooted || (stopsContainers && history.complete()))
        || (stopsContainers && container.finishedAt().filter(this::wasOutlived).isPresent())) {
      return Optional.empty();
    }
    return Optional.of(rebooted ? Interruption.HOST_SHUTDOWN : Interruption.ENGINE_SHUTDOWN);
  }

  /**
   * A shutdown stops all containers together, so none took place if another container kept running.
   */
  private boolean wasOutlived(Instant exit) {
    return api.find("/containers/json?all=1").stream()
        .flatMap(JsonNode::valueStream)
        .filter(other ->
            other.path("State").asText().equals("exited")
                && other.path("Created").asLong() <= exit.getEpochSecond())
        .limit(NEIGHBORS_MAX)
        .flatMap(other -> api.find("/containers/" + other.path("Id").asText() + "/json").stream())
        .anyMatch(other -> outlived(other, exit));
  }

  private static boolean outlived(JsonNode other, Instant exit) {
    int grace = other.at("/Config/StopTimeout").asInt(DEFAULT_STOP_SECONDS);
    Instant killed = exit.plusSeconds(grace).plus(SHUTDOWN_MARGIN);
    // With 255, the time is that of the engine's next start, which found the container dead.
    return grace >= 0
        && other.at("/State/ExitCode").asInt() != CODE_OF_A_LOST_EXIT
        && InspectedContainer.time(other.at("/State/StartedAt")).filter(exit::isAfter).isPresent()
        && InspectedContainer.time(other.at("/State/FinishedAt"))
            .filter(killed::isBefore)
            .isPresent();
  }

  /**
   * The events that the engine remembers.
   *
   * @param complete whether they provably span from the engine's start until after the exit
   */
  private record History(List<JsonNode> events, boolean complete) {
    static final History UNKNOWN = new History(List.of(), false);

    /** Omits the runs before the one that exited last, such as one that a restart has ended. */
    Stream<JsonNode> of(InspectedContainer container) {
      List<String> actions = actions(container);
      int start = actions.subList(0, actions.lastIndexOf("die") + 1).lastIndexOf("start");
      return ofAllRuns(container).skip(Math.max(0, start));
    }

    boolean has(InspectedContainer container, String action) {
      return actions(container).contains(action);
    }

    /** Whether the container's latest run has an exit event. */
    boolean showsExit(InspectedContainer container) {
      List<String> actions = actions(container);
      return actions.lastIndexOf("die") > actions.lastIndexOf("start");
    }

    private List<String> actions(InspectedContainer container) {
      return ofAllRuns(container).map(event -> event.path("Action").asText()).toList();
    }

    private Stream<JsonNode> ofAllRuns(InspectedContainer container) {
      return events.stream().filter(event -> event.at("/Actor/ID").asText().equals(container.id()));
    }
  }

  /**
   * One listing cannot prove that an event never happened: its end time may precede the event, and
   * events after that time may have displaced older ones. A second listing that ends after the
   * first was read, starts with the same event and is not full excludes both.
   */
  private History history(InspectedContainer container, JsonNode info) {
    Optional<List<JsonNode>> listed = timeOf(info).flatMap(this::eventsUntil);
    History first = new History(listed.orElse(List.of()), false);
    if (listed.isEmpty() || first.showsExit(container)) {
      return first;
    }
    Instant now = currentTime();
    boolean clockWentBack = container.finishedAt().filter(now::isBefore).isPresent();
    return eventsUntil(now)
        .map(events ->
            new History(
                events,
                !clockWentBack
                    && events.size() < EVENTS_KEPT
                    && startsWith(events, first.events())))
        .orElse(first);
  }

  private static boolean startsWith(List<JsonNode> events, List<JsonNode> earlier) {
    return Collections.indexOfSubList(events, earlier) == 0;
  }

  /**
   * Returns a time that the engine read during this call. Since Engine 25, concurrent requests for
   * {@code /info} share one answer, so only a changed answer is known to be new.
   */
  private Instant currentTime() {
    Optional<Instant> shared = timeOf(info());
    for (int reads = 0; reads < CLOCK_READS_MAX; reads++) {
      Optional<Instant> next = timeOf(info());
      if (next.isPresent() && !next.equals(shared)) {
        return next.get();
      }
    }
    throw ApiException.unanswered("cannot read Docker Engine's clock", "the time does not change");
  }

  private JsonNode info() {
    return api.find("/info").orElseGet(EngineApi.JSON::missingNode);
  }

  private static Optional<Instant> timeOf(JsonNode info) {
    return InspectedContainer.time(info.path("SystemTime"));
  }

  private static boolean isStopSignal(JsonNode event, String stopSignal) {
    String number = event.at("/Actor/Attributes/signal").asText();
    String control = CONTROL_SIGNALS.get(number);
    return event.path("Action").asText().equals("kill")
        && (control == null || stopSignal.equals(control) || stopSignal.equals(number));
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
              .anyMatch(line ->
                  time.getEpochSecond() < Long.parseLong(line.substring(BOOT_TIME.length())));
    } catch (IOException e) {
      return false;
    }
  }
}
