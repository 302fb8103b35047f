package dev.swarm.cli.e2e.lab;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Records when a host's engine creates, starts, pauses and removes containers during a backup. */
public final class HelperTimeline implements AutoCloseable {
  private final Instant began;
  private final DockerApi api;
  private final Process events;

  /** One line for each container, by its ID. Guarded by this. */
  private final Map<String, String> lines = new LinkedHashMap<>();

  private HelperTimeline(Host host) throws IOException {
    api = new DockerApi(host.engine().url());
    began = Instant.now();
    events =
        new ProcessBuilder(
                ContainerEngineProcess.CLIENT,
                "--host=" + host.engine().url(),
                "events",
                "--since=" + began,
                "--filter=type=container",
                "--format={{.TimeNano}} {{.Actor.ID}} {{.Action}}")
            .start();
  }

  public static HelperTimeline start(Host host) throws IOException {
    HelperTimeline timeline = new HelperTimeline(host);
    Thread.ofPlatform()
        .daemon()
        .start(() -> timeline.events.inputReader().lines().forEach(timeline::add));
    return timeline;
  }

  private synchronized void add(String event) {
    String[] fields = event.split(" ", 3);
    Instant time = Instant.EPOCH.plusNanos(Long.parseLong(fields[0]));
    String id = fields[1];
    String action = fields[2];
    if (action.matches("create|start|die|destroy|pause|unpause")) {
      String line = lines.computeIfAbsent(id, _ -> "\n  %-34s".formatted(command(id)));
      lines.put(id, "%s %s %5d".formatted(line, action, Duration.between(began, time).toMillis()));
    }
  }

  private String command(String id) {
    try {
      JsonNode container = api.find("/containers/" + id + "/json").orElse(null);
      // Only a watchdog can be gone so soon.
      if (container == null || container.at("/HostConfig/NetworkMode").asText().equals("none")) {
        return "watchdog";
      }
      return container
          .at("/Config/Cmd")
          .valueStream()
          .limit(3)
          .map(JsonNode::asText)
          .collect(Collectors.joining(" "));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns each container's command and events, in milliseconds since the start. */
  public synchronized String describe() {
    return String.join("", lines.values());
  }

  @Override
  public synchronized void close() throws IOException {
    events.toHandle().destroy(); // unlike Process.destroy, leaves the output open for its reader
    api.close();
  }
}
