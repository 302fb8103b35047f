package dev.swarm.core.progress;

import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.Progress;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether a node's drain is done, has failed, or what it waits for. */
public final class DrainProgress {
  private DrainProgress() {}

  /** A drain whose deadline has stopped tasks is done; the status marks those tasks as forced. */
  public static Progress of(DrainStatus status) {
    if (!status.getDraining()) {
      return cancelled(status.getHostname());
    }
    List<String> moving =
        status.getVolumeMovesList().stream()
            .filter(MoveProgress::isRunning)
            .map(move -> "volume " + move.getName() + ": " + move.getMessage())
            .toList();
    if (status.getVolumeErrorsCount() > 0 && moving.isEmpty()) {
      return Progresses.failed(
          "cannot move the volumes of node %s: %s. Remove the cause and repeat the drain"
              .formatted(status.getHostname(), String.join("; ", status.getVolumeErrorsList())));
    }
    Stream<String> tasks =
        status.getTasksList().stream()
            .filter(task -> !task.getDone())
            .map(task -> task.getName() + ": " + task.getMessage());
    return status.getComplete()
        ? Progresses.done()
        : Progresses.waitingForAll(Stream.concat(moving.stream(), tasks).toList());
  }

  static Progress cancelled(String node) {
    return Progresses.failed(
        "cannot wait for the drain of node %s: its availability is not drain".formatted(node));
  }
}
