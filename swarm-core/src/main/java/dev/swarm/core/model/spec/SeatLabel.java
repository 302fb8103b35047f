package dev.swarm.core.model.spec;

import docker.swarmkit.v1.NodeSpec;

/** The node label with the name under which a peer list has made the node a manager. */
public final class SeatLabel {
  /** Its value is empty for a former peer, which is promoted if it is listed again. */
  public static final String KEY = "dev.swarm.bootstrap-peer";

  private SeatLabel() {}

  /** Whether the node is a peer, or was one. */
  public static boolean isOn(NodeSpec spec) {
    return spec.getAnnotations().containsLabels(KEY);
  }

  /** Returns the spec with the label set to {@code name}. */
  public static NodeSpec with(NodeSpec spec, String name) {
    NodeSpec.Builder changed = spec.toBuilder();
    changed.getAnnotationsBuilder().putLabels(KEY, name);
    return changed.build();
  }
}
