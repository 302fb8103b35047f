package dev.swarm.core.api;

import dev.swarm.core.PublicApi;

/** A handle for cancelling an operation. Cancelling twice, or after completion, does nothing. */
@FunctionalInterface
@PublicApi
public interface Cancellable {
  void cancel();
}
