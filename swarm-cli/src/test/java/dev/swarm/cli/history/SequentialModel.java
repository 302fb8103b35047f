package dev.swarm.cli.history;

import java.util.Optional;

/** The sequential specification of an object, against which linearizability is checked. */
@FunctionalInterface
interface SequentialModel<S, O> {
  /** Returns the state after the operation, or empty if its result is impossible in this state. */
  Optional<S> after(S before, O what);
}
