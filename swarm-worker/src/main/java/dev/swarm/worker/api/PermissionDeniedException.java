package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/** The cluster does not permit this node to perform the operation. */
@PublicApi
public class PermissionDeniedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public PermissionDeniedException(String message) {
    super(message);
  }

  public PermissionDeniedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
