package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.model.VolumeMove;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Polls a node's drain until it is complete, and reports each change in a task's progress. */
final class NodeDrainWatcher {
  private final DaemonPoller poller;
  private final Consumer<String> progress;
  private final Map<String, JsonNode> shown = new LinkedHashMap<>();
  private List<VolumeMove> moves = List.of();
  private List<String> volumeErrors = List.of();

  /**
   * Creates a watcher for one drain.
   *
   * @param progress receives lines such as {@code web.1: moved to node2}
   */
  NodeDrainWatcher(CommandContext context, Consumer<String> progress) {
    this.poller = new DaemonPoller(context, "the drain");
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
   * @throws IOException also if the node is not, or no longer, draining, or if volumes could not be
   *     moved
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
      if (!volumeErrors.isEmpty() && moves.stream().noneMatch(VolumeMove::isRunning)) {
        throw new IOException(
            "cannot move the volumes of node %s: %s. Remove the cause and repeat the drain"
                .formatted(status.path("Hostname").asText(), String.join("; ", volumeErrors)));
      }
      if (status.path("Complete").asBoolean()) {
        return status;
      }
      poller.pause();
      status = poller.get(target(status.path("NodeID").asText()));
    }
  }

  /** Reports the volumes and tasks whose progress differs from the previous status. */
  void show(JsonNode status) {
    showVolumes(status);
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

  private void showVolumes(JsonNode status) {
    List<String> previous = volumeLines().toList();
    moves = status.path("VolumeMoves").valueStream().map(VolumeMove::parse).toList();
    volumeErrors = status.path("VolumeErrors").valueStream().map(JsonNode::asText).toList();
    volumeLines().filter(line -> !previous.contains(line)).map(Printable::of).forEach(progress);
  }

  private Stream<String> volumeLines() {
    // The errors describe the failed moves, which may have no destination.
    Stream<VolumeMove> others =
        moves.stream().filter(move -> move.outcome() != VolumeMove.Outcome.FAILED);
    return Stream.concat(others.map(NodeDrainWatcher::line), volumeErrors.stream());
  }

  private static String line(VolumeMove move) {
    if (move.outcome() == VolumeMove.Outcome.DONE && move.message().isEmpty()) {
      return "volume %s: moved to %s".formatted(move.volume(), move.destination());
    }
    boolean measured = move.isRunning() && move.totalBytes() > 0;
    return "volume %s to %s: %s%s"
        .formatted(
            move.volume(),
            move.destination(),
            move.message(),
            measured ? " (" + VolumeFormatter.sent(move, false) + ")" : "");
  }

  private void report(String name, String message) {
    progress.accept(Printable.of(name + ": " + message));
  }
}
