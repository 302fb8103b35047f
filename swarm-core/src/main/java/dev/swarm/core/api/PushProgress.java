package dev.swarm.core.api;

import dev.swarm.core.PublicApi;

/**
 * The progress of one layer of a push.
 *
 * @param layer the layer's digest
 * @param bytes how much of the layer has been read from the image's archive
 * @param totalBytes the layer's size in that archive; 0 if the swarm already has the layer
 */
@PublicApi
public record PushProgress(String layer, State state, long bytes, long totalBytes) {
  /** A layer either exists, or is being pushed and then is pushed. */
  public enum State {
    EXISTS,
    PUSHING,
    PUSHED
  }
}
