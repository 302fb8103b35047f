package dev.swarm.core.model.spec;

/** Reports an invalid route option. The message never quotes a secret's content. */
public final class RouteOptionException extends Exception {
  private static final long serialVersionUID = 1L;

  public RouteOptionException(String message) {
    super(message);
  }
}
