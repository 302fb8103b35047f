package dev.swarm.core.store.plan;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;

/**
 * A request handler that accepts or rejects a change to the cluster state. It runs on the leader's
 * control loop and sees all earlier changes, even uncommitted ones. It must not block, and may run
 * more than once.
 */
@FunctionalInterface
public interface Decision<R> {
  Verdict<R> decide(Snapshot draft, Context context);

  /**
   * The inputs of a request handler other than the cluster state.
   *
   * @param index the version that objects changed by this request will have
   * @param ids generates IDs for new objects
   */
  record Context(Instant now, long index, IdSource ids) {}

  /** Reports an internal error (a bug) while handling a request. The request changed nothing. */
  final class FaultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FaultException(Throwable failure) {
      super(
          "internal error in the manager: the request was not applied; see the manager's daemon"
              + " log",
          failure);
    }
  }
}
