package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/** The unlock key is well formed, but does not decrypt this manager's keys. */
@PublicApi
public class InvalidUnlockKeyException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public InvalidUnlockKeyException(String message) {
    super(message);
  }

  public InvalidUnlockKeyException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
