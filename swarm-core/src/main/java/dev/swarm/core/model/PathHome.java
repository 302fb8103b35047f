package dev.swarm.core.model;

import dev.swarm.v1.PathHomeState;

/** The record of the node on which a single replica outside a project has written host paths. */
public record PathHome(Meta meta, PathHomeState state) {
  public String id() {
    return state.getService();
  }

  public NodeId node() {
    return new NodeId(state.getNodeId());
  }

  public PathHome withMeta(Meta changed) {
    return new PathHome(changed, state);
  }
}
