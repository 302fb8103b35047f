package dev.swarm.cli.client.command.compose;

/** Thrown for an invalid Compose file. The message gives the position and the remedy. */
public final class ComposeError extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ComposeError(String message) {
    super(message);
  }
}
