package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.progress.DrainProgress;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;
import dev.swarm.v1.Progress;
import dev.swarm.v1.VolumeMove;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Polls a node's drain until it is complete, and reports each change in a task's progress. */
final class NodeDrainWatcher {
  private final CommandContext context;
  private final Consumer<String> progress;
  private DrainStatus shown = DrainStatus.getDefaultInstance();

  /**
   * Creates a watcher for one drain.
   *
   * @param progress receives lines such as {@code web.1: moved to node2}
   */
  NodeDrainWatcher(CommandContext context, Consumer<String> progress) {
    this.context = context;
    this.progress = line -> progress.accept(Printable.of(line));
  }

  static RequestTarget target(String node) {
    return RequestTarget.of("nodes", node, "drain");
  }

  static DrainStatus parse(JsonNode status) {
    return DrainJsonMappings.STATUS.readResponse(DrainStatus.class, status);
  }

  /**
   * Returns the status of the complete drain as the daemon sent it, for {@code --format}.
   *
   * @throws IOException also if the drain has failed
   */
  JsonNode await(JsonNode first) throws IOException {
    RequestTarget target = target(parse(first).getNodeId());
    JsonNode last =
        new DaemonPoller(context, "the drain")
            .await(first, () -> context.api().get(target), status -> show(parse(status)));
    DaemonPoller.requireSuccess(DrainProgress.of(parse(last)));
    return last;
  }

  /** Reports the volumes and tasks whose progress differs from the previous status. */
  Progress show(DrainStatus status) {
    if (status.getDraining()) {
      Set<String> before = lines(shown).collect(Collectors.toSet());
      lines(status).filter(line -> !before.contains(line)).forEach(progress);
      // An update, a scale-down or history pruning can remove a task from the status.
      Set<String> names =
          status.getTasksList().stream().map(DrainedTask::getName).collect(Collectors.toSet());
      shown.getTasksList().stream()
          .filter(task -> !task.getDone() && !names.contains(task.getName()))
          .forEach(task -> progress.accept(task.getName() + ": left the node"));
      shown = status;
    }
    return DrainProgress.of(status);
  }

  private static Stream<String> lines(DrainStatus status) {
    return Stream.of(
            // The errors describe the failed moves, which may have no destination.
            status.getVolumeMovesList().stream()
                .filter(move -> move.getState() != VolumeMove.State.FAILED)
                .map(NodeDrainWatcher::line),
            status.getVolumeErrorsList().stream(),
            status.getTasksList().stream().map(task -> task.getName() + ": " + task.getMessage()))
        .flatMap(lines -> lines);
  }

  private static String line(VolumeMove move) {
    if (move.getState() == VolumeMove.State.DONE && move.getMessage().isEmpty()) {
      return "volume %s: moved to %s".formatted(move.getName(), move.getDestinationNodeName());
    }
    boolean measured = MoveProgress.isRunning(move) && move.getTotalBytes() > 0;
    return "volume %s to %s: %s%s"
        .formatted(
            move.getName(),
            move.getDestinationNodeName(),
            move.getMessage(),
            measured ? " (" + VolumeFormatter.sent(move, false) + ")" : "");
  }
}
