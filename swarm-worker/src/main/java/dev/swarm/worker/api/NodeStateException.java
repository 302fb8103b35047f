package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/**
 * The node's state does not permit the operation: for example, the node is not a manager, is
 * already in a swarm, is locked or is closed.
 */
@PublicApi
public class NodeStateException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public NodeStateException(String message) {
    super(message);
  }

  public NodeStateException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
