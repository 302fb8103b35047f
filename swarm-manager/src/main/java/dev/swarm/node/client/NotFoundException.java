package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.SwarmException;
import org.jspecify.annotations.Nullable;

/** The requested object does not exist. */
@PublicApi
public final class NotFoundException extends SwarmException {
  private static final long serialVersionUID = 1L;

  NotFoundException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
