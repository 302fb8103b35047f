package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.SwarmException;
import org.jspecify.annotations.Nullable;

/**
 * A node or service did not reach the awaited state in time. The message says what was missing,
 * such as which tasks were not running and why.
 */
@PublicApi
public final class WaitTimeoutException extends SwarmException {
  private static final long serialVersionUID = 1L;

  WaitTimeoutException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
