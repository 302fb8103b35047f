package dev.swarm.cli.terminal;

/** Thrown for an unknown flag, or for a missing or invalid flag value. */
public final class InvalidFlagException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvalidFlagException(String message) {
    super(message);
  }
}
