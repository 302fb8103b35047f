package dev.swarm.worker.engine.docker;

import dev.swarm.core.PublicApi;

/** A listener for completed image pulls, for metrics. Called from any thread. */
@FunctionalInterface
@PublicApi
public interface ImagePulls {
  ImagePulls UNWATCHED = (there, nanos) -> {};

  /** Records a finished pull that took {@code nanos}; {@code there} is true if it succeeded. */
  void pulled(boolean there, long nanos);
}
