package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.Nullable;

/** A manager refused to issue a certificate, or sent one that this node cannot use. */
@PublicApi
public class JoinRefusedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  public JoinRefusedException(String message) {
    super(message);
  }

  public JoinRefusedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
