package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.ContainerStatus;

/** A task runtime failed an operation, such as starting a container. The message is for users. */
@PublicApi
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final transient ContainerStatus container;
  private final boolean away;
  private final boolean notYet;

  public EngineException(String message) {
    this(message, ContainerStatus.getDefaultInstance());
  }

  public EngineException(String message, ContainerStatus container) {
    this(message, container, false);
  }

  private EngineException(String message, ContainerStatus container, boolean notYet) {
    super(message);
    this.container = container;
    this.away = false;
    this.notYet = notYet;
  }

  public EngineException(String message, Throwable cause) {
    this(message, cause, false);
  }

  private EngineException(String message, Throwable cause, boolean away) {
    super(message, cause);
    this.container = ContainerStatus.getDefaultInstance();
    this.away = away;
    this.notYet = false;
  }

  /**
   * Creates an exception for an unreachable engine. The outcome is unknown, so the caller must
   * retry the operation instead of failing the task.
   */
  public static EngineException away(String message, Throwable cause) {
    return new EngineException(message, cause, true);
  }

  /** Creates an exception for a task that has not started yet, and whose start must be repeated. */
  public static EngineException notYet(String message) {
    return new EngineException(message, ContainerStatus.getDefaultInstance(), true);
  }

  /** Returns whether the task is still starting. */
  public boolean isNotYet() {
    return notYet;
  }

  /** Returns whether the engine was unreachable. */
  public boolean isAway() {
    return away;
  }

  /** Returns the status of the task's container, or the default instance if there is none. */
  public ContainerStatus container() {
    return container;
  }
}
