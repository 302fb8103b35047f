package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/**
 * The operation cannot complete now, for example because the cluster has no leader or no manager is
 * reachable. A retry may succeed.
 */
@PublicApi
public class UnavailableException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public UnavailableException(String message) {
    super(message);
  }

  public UnavailableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
