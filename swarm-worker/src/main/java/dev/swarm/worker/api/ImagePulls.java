package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;

/** A listener for completed image pulls, for metrics. Called from any thread. */
@FunctionalInterface
@PublicApi
public interface ImagePulls {
  ImagePulls UNWATCHED = (succeeded, nanos) -> {};

  /** Records a finished pull that took {@code nanos}; {@code succeeded} is true if it succeeded. */
  void pulled(boolean succeeded, long nanos);
}
