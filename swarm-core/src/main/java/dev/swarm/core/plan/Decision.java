package dev.swarm.core.plan;

import dev.swarm.core.PublicApi;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;

/**
 * A request handler that runs on the control loop and sees all earlier changes, including
 * uncommitted ones. It must not block, and may run more than once.
 */
@FunctionalInterface
@PublicApi
public interface Decision<R> {
  Verdict<R> decide(Snapshot draft, Context context);

  /**
   * The inputs of a decision other than the snapshot.
   *
   * @param index the version that objects changed by this decision will have
   * @param ids generates IDs for new objects
   */
  record Context(Instant now, long index, IdSource ids) {}

  /** Reports an internal error (a bug) while handling a request. The request changed nothing. */
  final class FaultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FaultException(Throwable fault) {
      super(
          "internal error in the manager: the request was not applied; see the manager's daemon"
              + " log",
          fault);
    }
  }
}
