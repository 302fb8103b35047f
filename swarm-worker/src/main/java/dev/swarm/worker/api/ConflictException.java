package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/** The operation conflicts with the current state of its object. */
@PublicApi
public class ConflictException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public ConflictException(String message) {
    super(message);
  }

  public ConflictException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
