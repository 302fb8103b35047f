package dev.swarm.core.loop.adopt;

import dev.swarm.core.PublicApi;

/**
 * A change since the adoption that a revert discards.
 *
 * @param name the object's name; for {@link Kind#TASK}, the name of the service or node
 * @param effect what changed, and what the revert does about it
 */
@PublicApi
public record LostChange(Kind kind, String name, String effect) {
  /** The type of the changed object. */
  public enum Kind {
    SERVICE,
    SECRET,
    CONFIG,
    NETWORK,
    NODE,
    CLUSTER,
    TASK
  }
}
