package dev.swarm.core.model;

import dev.swarm.v1.ClusterVolumeState;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Optional;

/** A volume of a CSI driver, which several nodes can reach. It is stored under its name. */
public record ClusterVolume(Meta meta, ClusterVolumeState state) {
  /** Whether the task has a mount of type cluster. */
  public static boolean isMountedBy(TaskSpec task) {
    // Runs for every change of every task, so it allocates no iterator.
    ContainerSpec container = task.getContainer();
    for (int i = 0; i < container.getMountsCount(); i++) {
      if (container.getMounts(i).getType() == Mount.Type.CLUSTER) {
        return true;
      }
    }
    return false;
  }

  public String name() {
    return spec().getAnnotations().getName();
  }

  public VolumeSpec spec() {
    return state.getSpec();
  }

  public boolean isSingleNode() {
    return spec().getAccessMode().getScope() == VolumeAccessMode.Scope.SINGLE_NODE;
  }

  /** Whether the sharing mode forbids two tasks together, of which each writes or only reads. */
  public boolean excludes(boolean firstWrites, boolean secondWrites) {
    return switch (spec().getAccessMode().getSharing()) {
      case NONE, UNRECOGNIZED -> true;
      case ONE_WRITER -> firstWrites && secondWrites;
      case READ_ONLY, ALL -> false;
    };
  }

  /** Whether the task uses this volume, and a replacement may be unable to use it meanwhile. */
  public boolean isExclusiveTo(TaskId task) {
    return state.getUsesList().stream()
        .filter(use -> use.getTaskId().equals(task.value()))
        .anyMatch(use -> isSingleNode() || excludes(use.getWrites(), use.getWrites()));
  }

  public Optional<ClusterVolumeState.Attachment> attachment(String node) {
    return state.getAttachmentsList().stream()
        .filter(attachment -> attachment.getNodeId().equals(node))
        .findFirst();
  }

  public ClusterVolume withMeta(Meta changed) {
    return new ClusterVolume(changed, state);
  }
}
