package dev.swarm.core.model;

import dev.swarm.v1.Deployment;

/** The newest deploy of a stack. Its ID in the store is the stack's name. */
public record Deploy(Meta meta, Deployment deployment) {
  public String id() {
    return deployment.getStack();
  }

  public Deploy withMeta(Meta newMeta) {
    return new Deploy(newMeta, deployment);
  }
}
