package dev.swarm.core.model;

import docker.swarmkit.v1.PortStatus;
import java.time.Instant;

/**
 * The last reported status of a task.
 *
 * @param message the progress, for users
 * @param err the error; empty if there is none
 * @param run the container's runtime details
 */
public record TaskStatus(TaskState state, Instant at, String message, String err, Run run) {
  /** The error of a task that waits for a free IP address; adding nodes would not help. */
  public static final String NO_ADDRESS =
      "no suitable node (no address is left on one of the task's networks)";

  /**
   * The runtime details of a task's container or process.
   *
   * @param pid 0 while there is no process
   */
  public record Run(String containerId, int pid, int exitCode, PortStatus ports) {
    public static final Run NONE = new Run("", 0, 0, PortStatus.getDefaultInstance());
  }

  public static TaskStatus of(TaskState state, Instant at, String message) {
    return new TaskStatus(state, at, message, "", Run.NONE);
  }

  /**
   * Returns the status after applying the report {@code reported}, never moving the state
   * backwards; see {@link TaskState#mayBeSaidAfter}.
   */
  public TaskStatus after(TaskStatus reported) {
    return reported.state.mayBeSaidAfter(state) ? reported : this;
  }

  public TaskStatus withErr(String newErr) {
    return new TaskStatus(state, at, message, newErr, run);
  }
}
