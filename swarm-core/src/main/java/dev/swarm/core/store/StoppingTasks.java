package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Finds the tasks of a replica slot that were marked for shutdown but may still run. The scheduler
 * and the orchestrator use it to keep a replacement from starting on the same node.
 */
public final class StoppingTasks {
  /** The text in a FAILED task's error by which Docker Engine reports a failed stop. */
  private static final String STOP_FAILED = "cannot stop container";

  private StoppingTasks() {}

  /** Returns the tasks in {@code next}'s slot that are marked for shutdown but may still run. */
  public static List<Task> before(Snapshot snapshot, Task next) {
    if (snapshot.slot(next.serviceId(), next.slot()).tasks().equals(List.of(next.id()))) {
      return List.of();
    }
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .filter(task -> (!task.isRunnable() && task.occupiesNode()) || failedToStop(task, next))
        .toList();
  }

  /** The task that keeps {@code next} from starting on {@code node}, if there is one. */
  public static Optional<Task> on(Snapshot snapshot, Task next, NodeId node) {
    return before(snapshot, next).stream().filter(task -> task.node().equals(node)).findFirst();
  }

  /**
   * Whether the engine failed to stop {@code task}, whose container may still run. The engine never
   * reports again, so a later spec for {@code next} clears this.
   */
  public static boolean failedToStop(Task task, Task next) {
    return !task.isRunnable()
        && task.state() == TaskState.FAILED
        && task.status().err().contains(STOP_FAILED)
        && next.template().specVersion() <= task.meta().version();
  }

  /** Returns the status message of a task that waits for {@code stopping}. */
  public static String explain(Snapshot snapshot, Task stopping) {
    String node = snapshot.nodeName(stopping.node());
    return stopping.state().isTerminal()
        ? "node %s could not stop the previous task %s: remove its container, then run 'swarm service update --force %s'"
            .formatted(node, stopping.id(), stopping.template().service().getName())
        : "waiting for the previous task %s to stop on node %s".formatted(stopping.id(), node);
  }
}
