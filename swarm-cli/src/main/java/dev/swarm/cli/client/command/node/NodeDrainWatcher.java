package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Polls a node's drain until it is complete, and reports each change in a task's progress. */
final class NodeDrainWatcher {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The drain continues during an election or a daemon restart, and so does the wait. */
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

  private final CommandContext context;
  private final Consumer<String> progress;
  private final Map<String, JsonNode> shown = new LinkedHashMap<>();

  /**
   * Creates a watcher for one drain.
   *
   * @param progress receives lines such as {@code web.1: moved to node2}
   */
  NodeDrainWatcher(CommandContext context, Consumer<String> progress) {
    this.context = context;
    this.progress = progress;
  }

  static RequestTarget target(String node) {
    return RequestTarget.of("nodes", node, "drain");
  }

  /** Returns the names of the tasks for which the deadline passed before a replacement ran. */
  static List<String> forced(JsonNode status) {
    List<String> names = new ArrayList<>();
    for (JsonNode task : status.path("Tasks")) {
      if (task.path("Forced").asBoolean()) {
        names.add(task.path("Name").asText());
      }
    }
    return names;
  }

  /**
   * Returns the status of the complete drain.
   *
   * @param first the drain's current status
   * @throws IOException also if the node is not, or no longer, draining
   */
  JsonNode await(JsonNode first) throws IOException {
    JsonNode status = first;
    while (true) {
      if (!status.path("Draining").asBoolean()) {
        throw new IOException(
            "cannot wait for the drain of node %s: its availability is not drain"
                .formatted(status.path("Hostname").asText()));
      }
      show(status);
      if (status.path("Complete").asBoolean()) {
        return status;
      }
      status = poll(status.path("NodeID").asText());
    }
  }

  /** Reports the tasks whose progress differs from the previous status. */
  void show(JsonNode status) {
    Map<String, JsonNode> previous = new LinkedHashMap<>(shown);
    shown.clear();
    for (JsonNode task : status.path("Tasks")) {
      String name = task.path("Name").asText();
      JsonNode before = previous.remove(name);
      shown.put(name, task);
      if (before == null || !before.path("Message").equals(task.path("Message"))) {
        report(name, task.path("Message").asText());
      }
    }
    // An update, a scale-down or history pruning can remove a task from the status.
    previous.forEach(
        (name, task) -> {
          if (!task.path("Done").asBoolean()) {
            report(name, "left the node");
          }
        });
  }

  private void report(String name, String message) {
    progress.accept(Printable.of(name + ": " + message));
  }

  private JsonNode poll(String node) throws IOException {
    Sleeper sleeper = context.clientEnvironment().sleeper();
    long started = sleeper.nanoTime();
    while (true) {
      try {
        sleeper.sleep(POLL_INTERVAL);
        return context.api().get(target(node));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for the drain");
      } catch (IOException e) {
        boolean permanent = e instanceof DaemonErrorException error && error.status() < 500;
        if (permanent || sleeper.nanoTime() - started > OUTAGE_MAX.toNanos()) {
          throw e;
        }
      }
    }
  }
}
