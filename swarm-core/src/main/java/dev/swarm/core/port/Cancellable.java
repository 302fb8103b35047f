package dev.swarm.core.port;

/** A handle for cancelling an operation. Cancelling twice, or after completion, does nothing. */
@FunctionalInterface
public interface Cancellable {
  void cancel();
}
