package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.SwarmException;
import org.jspecify.annotations.Nullable;

/**
 * Another object already has the requested name or published port, or an ingress network already
 * exists.
 */
@PublicApi
public final class AlreadyExistsException extends SwarmException {
  private static final long serialVersionUID = 1L;

  AlreadyExistsException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
