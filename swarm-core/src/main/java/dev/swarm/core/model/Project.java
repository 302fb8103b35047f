package dev.swarm.core.model;

import dev.swarm.v1.ProjectState;

/** What a Compose project keeps when its stack is removed. Its ID is the stack's name. */
public record Project(Meta meta, ProjectState state) {
  public String id() {
    return state.getStack();
  }

  public Project withMeta(Meta newMeta) {
    return new Project(newMeta, state);
  }
}
