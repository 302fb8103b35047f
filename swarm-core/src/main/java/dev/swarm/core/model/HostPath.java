package dev.swarm.core.model;

import dev.swarm.v1.HostPathState;

/** The record of a host path that a Compose project mounts. It outlives the project's services. */
public record HostPath(Meta meta, HostPathState state) {
  public static String idOf(String stack, String path) {
    return stack + ":" + path;
  }

  public String id() {
    return idOf(state.getStack(), state.getPath());
  }

  public HostPath withMeta(Meta changed) {
    return new HostPath(changed, state);
  }
}
