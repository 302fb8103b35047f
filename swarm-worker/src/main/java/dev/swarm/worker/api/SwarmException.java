package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import dev.swarm.core.port.CommandLineError;
import dev.swarm.core.port.JavaTerms;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a node or a cluster failed. A subclass gives the kind of failure; this class
 * itself means any other failure, such as a local I/O error or a manager's internal error. The
 * message is suitable for users, and names Java methods where the daemon names commands and flags.
 */
@PublicApi
public class SwarmException extends RuntimeException implements CommandLineError {
  private static final long serialVersionUID = 1L;

  public SwarmException(String message) {
    super(message);
  }

  public SwarmException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  @Override
  public String getMessage() {
    return JavaTerms.of(commandLineMessage());
  }

  @Override
  public String commandLineMessage() {
    return String.valueOf(super.getMessage());
  }
}
