package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Finds the tasks of a slot that were marked for shutdown and may still run. No other task of the
 * slot may start on their nodes. The scheduler enforces this for a task that would start as soon as
 * it is assigned, and the orchestrator for a task that is held in state READY.
 */
public final class StoppingTasks {
  /** Docker Engine reports a failed stop as the final state FAILED, with this in the error. */
  private static final String STOP_FAILED = "cannot stop container";

  private StoppingTasks() {}

  /** The tasks of {@code next}'s slot that may still run although they were told to stop. */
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
   * Whether the engine gave up stopping {@code task}. The engine never reports on such a task
   * again, so a later update of the service counts as confirmation that the container is gone.
   */
  public static boolean failedToStop(Task task, Task next) {
    return !task.isRunnable()
        && task.state() == TaskState.FAILED
        && task.status().err().contains(STOP_FAILED)
        && next.template().specVersion() <= task.meta().version();
  }

  /** Tells users why a task waits for {@code stopping}. */
  public static String explain(Snapshot snapshot, Task stopping) {
    String node = snapshot.nodeName(stopping.node());
    return stopping.state().isTerminal()
        ? "node %s could not stop the previous task %s: remove its container, then run 'swarm service update --force %s'"
            .formatted(node, stopping.id(), stopping.template().service().getName())
        : "waiting for the previous task %s to stop on node %s".formatted(stopping.id(), node);
  }
}
