package dev.swarm.compose;

import dev.swarm.core.PublicApi;

/**
 * Thrown for an invalid Compose file. The message names the file and the problem, and usually the
 * position.
 */
@PublicApi
public final class ComposeError extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ComposeError(String message) {
    super(message);
  }
}
