package dev.swarm.core.model;

import dev.swarm.v1.StackSpec;

/**
 * An object that a deploy has yet to apply. Each is stored separately, because a stack can be
 * larger than a Raft entry.
 *
 * @param object has exactly one network, secret, config or service
 */
public record DeployPart(String id, Meta meta, String stack, StackSpec object) {
  public DeployPart withMeta(Meta newMeta) {
    return new DeployPart(id, newMeta, stack, object);
  }
}
