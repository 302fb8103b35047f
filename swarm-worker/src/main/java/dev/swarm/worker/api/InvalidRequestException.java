package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/** An argument is invalid, such as an address, a join token or a spec. Nothing was changed. */
@PublicApi
public class InvalidRequestException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public InvalidRequestException(String message) {
    super(message);
  }

  public InvalidRequestException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
