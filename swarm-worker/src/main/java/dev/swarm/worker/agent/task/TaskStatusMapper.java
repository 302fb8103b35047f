package dev.swarm.worker.agent.task;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.StatusWarnings;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskReason;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.PortStatus;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.util.concurrent.CompletionException;

/**
 * Converts the state, exit or error of a task's container or process to a task status. The caller
 * sets the timestamp.
 */
final class TaskStatusMapper {
  static final int ERROR_CHARS_MAX = 4096;

  private TaskStatusMapper() {}

  /**
   * Returns {@code status} advanced to {@code state}, with the container, ports and warnings of
   * {@code unit}.
   */
  static TaskStatus.Builder reached(TaskStatus status, TaskState state, String message, Unit unit) {
    TaskStatus.Builder next =
        status.toBuilder()
            .setState(state)
            .setMessage(StatusWarnings.message(message, status.getMessage(), unit.warnings()))
            .setErr("");
    if (!unit.container().equals(ContainerStatus.getDefaultInstance())) {
      next.setContainer(unit.container());
    }
    if (!unit.ports().isEmpty()) {
      next.setPortStatus(PortStatus.newBuilder().addAllPorts(unit.ports()));
    }
    return next;
  }

  static TaskStatus.Builder exited(TaskStatus status, Exit exit) {
    return exit.failure().isEmpty()
        ? reached(status, TaskState.COMPLETE, "finished", exit.unit())
        : reached(status, stateAfter(exit.failure()), status.getMessage(), exit.unit())
            .setErr(bounded(exit.failure()));
  }

  /**
   * Returns the status after a failure: REJECTED before the task was starting, otherwise FAILED.
   */
  static TaskStatus.Builder failed(TaskStatus status, Throwable error) {
    boolean started = status.getStateValue() >= TaskState.STARTING_VALUE || isOwnerEnd(error);
    TaskStatus.Builder next =
        status.toBuilder()
            .setState(started ? stateAfter(text(error)) : TaskState.REJECTED)
            .setErr(bounded(text(error)));
    if (cause(error) instanceof EngineException known
        && !known.container().equals(ContainerStatus.getDefaultInstance())) {
      next.setContainer(known.container());
    }
    return next;
  }

  /** A task that ends with its in-process engine has not failed, so no restart policy applies. */
  private static TaskState stateAfter(String error) {
    return TaskReason.of(error) == TaskReason.Plain.HANDED_OVER
        ? TaskState.SHUTDOWN
        : TaskState.FAILED;
  }

  /** Whether a sidecar has ended with its owner, which is no fault of its spec or its node. */
  static boolean isOwnerEnd(Throwable error) {
    return text(error).equals(TaskPhrase.OWNER_ENDED.text());
  }

  static boolean isAway(Throwable error) {
    return cause(error) instanceof EngineException known && known.isAway();
  }

  static boolean isNotYet(Throwable error) {
    return cause(error) instanceof EngineException known && known.isNotYet();
  }

  static boolean awaitsFileSystem(Throwable error) {
    return isNotYet(error) && TaskReason.of(text(error)) instanceof TaskReason.AwaitsFileSystem;
  }

  /** Copies {@code status} and sets its error text, for a task whose step will be repeated. */
  static TaskStatus.Builder waiting(TaskStatus status, Throwable error) {
    return status.toBuilder().setErr(bounded(text(error)));
  }

  static String text(Throwable error) {
    return Reason.of(error);
  }

  private static Throwable cause(Throwable error) {
    Throwable inner = error.getCause();
    return error instanceof CompletionException && inner != null ? cause(inner) : error;
  }

  private static String bounded(String text) {
    return text.length() <= ERROR_CHARS_MAX ? text : text.substring(0, ERROR_CHARS_MAX);
  }
}
