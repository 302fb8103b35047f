package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A task that its node does not start, because the file system of a host path is not mounted. */
public record FileSystemWait(String path, String mountPoint, NodeId node, String service) {
  /** Returns the waits on the nodes that are not Down, sorted by path, node and service. */
  public static List<FileSystemWait> all(Snapshot snapshot) {
    return snapshot.tasks().stream()
        .filter(task -> task.state().isBefore(TaskState.RUNNING))
        .filter(task -> task.isRunnable() && !snapshot.down().contains(task.node()))
        .flatMap(FileSystemWait::of)
        .sorted(
            Comparator.comparing(FileSystemWait::path)
                .thenComparing(FileSystemWait::node)
                .thenComparing(FileSystemWait::service))
        .toList();
  }

  /**
   * Whether {@code volume resolve --keep KEEP NAME} applies to this wait. If {@code keep} is {@link
   * NodeId#NONE}, the command applies to all nodes.
   */
  public boolean isEndedBy(String name, NodeId keep) {
    return name.startsWith("/")
        && path.equals(HostPathMount.normalize(name))
        && (keep.isNone() || keep.equals(node));
  }

  private static Stream<FileSystemWait> of(Task task) {
    return TaskReason.of(task) instanceof TaskReason.AwaitsFileSystem(String path, String point)
        ? Stream.of(
            new FileSystemWait(path, point, task.node(), task.template().service().getName()))
        : Stream.empty();
  }
}
