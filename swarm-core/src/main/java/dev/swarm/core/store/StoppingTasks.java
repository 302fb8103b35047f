package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.model.spec.StopGrace;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Finds the tasks of a replica slot that were marked for shutdown but may still run. The scheduler
 * and the orchestrator use it to keep a replacement from starting on the same node.
 */
public final class StoppingTasks {

  /** Time for a node to kill a task after its grace period and report that. */
  public static final Duration KILL_MARGIN = Duration.ofSeconds(30);

  private StoppingTasks() {}

  /**
   * Returns the tasks of the same replica as {@code next} that are marked for shutdown but may
   * still run, except draining ones.
   */
  public static List<Task> before(Snapshot snapshot, Task next) {
    if (snapshot.slot(next.serviceId(), next.slot()).tasks().equals(List.of(next.id()))) {
      return List.of();
    }
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .filter(task -> (isStopping(task) && !isDraining(task)) || failedToStop(task, next))
        .toList();
  }

  /** Whether the task was marked for shutdown, and its node has not reported its end. */
  public static boolean isStopping(Task task) {
    return !task.isRunnable() && task.occupiesNode();
  }

  /** Whether the task is a stopping {@linkplain ProxyDrain proxy}, which must delay nothing. */
  public static boolean isDraining(Task task) {
    return isStopping(task)
        && ProxyDrain.appliesTo(task.template().service(), task.template().spec());
  }

  /** Whether the task is draining, and the leader has not cut that short. */
  public static boolean mayKeepDraining(Task task) {
    return task.desired() == TaskState.SHUTDOWN && isDraining(task);
  }

  /** Whether a task on a connected node is still stopping, although it should have been killed. */
  public static boolean isStuck(Task task, Node node, Instant now) {
    if (!isStopping(task) || !node.isReady()) {
      return false;
    }
    Instant asked = Collections.max(List.of(task.meta().updatedAt(), node.status().since()));
    Duration grace =
        mayKeepDraining(task)
            ? ProxyDrain.grace(task.template().spec())
            : StopGrace.of(task.template().spec());
    return asked.plus(grace).plus(KILL_MARGIN).isBefore(now);
  }

  /**
   * Returns a task of the same replica as {@code next} that may still be running on {@code node}
   * after being marked for shutdown.
   */
  public static Optional<Task> on(Snapshot snapshot, Task next, NodeId node) {
    return before(snapshot, next).stream().filter(task -> task.node().equals(node)).findFirst();
  }

  /**
   * Whether Docker Engine reported that it could not stop {@code task}, whose container may still
   * run. The report is never updated, so it is ignored if the spec of the replacement {@code next}
   * is newer.
   */
  public static boolean failedToStop(Task task, Task next) {
    return !task.isRunnable()
        && task.state() == TaskState.FAILED
        && TaskReason.of(task) == TaskReason.Plain.STOP_FAILED
        && next.template().specVersion() <= task.meta().version();
  }

  /**
   * Returns the message that tells users why a replacement task is pending: {@code stopping} has
   * not stopped yet, or could not be stopped.
   */
  public static String explain(Snapshot snapshot, Task stopping) {
    String node = snapshot.nodeName(stopping.node());
    return stopping.state().isTerminal()
        ? TaskPhrase.PREVIOUS_NOT_STOPPED.text(
            node, stopping.id(), stopping.template().service().getName())
        : new TaskReason.AwaitsTask(stopping.id()).error(node);
  }
}
