package dev.swarm.core.model;

/**
 * The causes of a stop that a task did not choose. Such a stop is a failure even with exit code 0,
 * which most servers return on SIGTERM: as a completion, it would end a job early and keep a
 * service with restart condition on-failure down.
 */
public enum Interruption {
  HOST_SHUTDOWN("its host shut down"),
  ENGINE_SHUTDOWN("Docker Engine stopped"),
  SIGNAL("its container was stopped from outside the swarm");

  private final String cause;

  Interruption(String cause) {
    this.cause = cause;
  }

  /** Returns the error for the task's status. */
  public String error() {
    return "the task did not finish: " + cause;
  }
}
