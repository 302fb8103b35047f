package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Mount;

/** Whether the tasks that mount a node-local volume share one copy. */
public enum VolumeKind {
  /** All tasks run on the node that has the data. */
  SINGLE("single"),
  /** Each node has its own data, as in Docker. */
  PER_NODE("per-node");

  /** The volume label, in a mount, that chooses the kind. */
  public static final String LABEL = "dev.swarm.volume.kind";

  private final String text;

  VolumeKind(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  public boolean isChosenBy(Mount mount) {
    return text.equals(mount.getVolumeOptions().getLabelsOrDefault(LABEL, ""));
  }
}
