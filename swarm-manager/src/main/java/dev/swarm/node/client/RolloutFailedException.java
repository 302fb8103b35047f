package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.SwarmException;
import org.jspecify.annotations.Nullable;

/**
 * A service will not converge without another update: its update was paused or rolled back, or a
 * task failed and is not restarted. The message includes the task's error.
 */
@PublicApi
public final class RolloutFailedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  RolloutFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
