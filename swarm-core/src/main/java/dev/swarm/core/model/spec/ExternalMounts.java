package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;

/**
 * Finds the mounts of volumes that a Compose file declares as external. A spec has no field for
 * that. Docker's client and this one give each other volume of a stack the stack's label, and give
 * an external one options without that label. A plain {@code --mount-add} has no options.
 */
public final class ExternalMounts {
  private ExternalMounts() {}

  public static List<Mount> of(Annotations service, TaskSpec task) {
    return service.containsLabels(StackLabel.KEY)
        ? task.getContainer().getMountsList().stream()
            .filter(mount -> isExternal(service, mount))
            .toList()
        : List.of();
  }

  private static boolean isExternal(Annotations service, Mount mount) {
    Mount.VolumeOptions options = mount.getVolumeOptions();
    return mount.hasVolumeOptions()
        && Storage.isLocal(mount)
        && options.getDriverConfig().getName().isEmpty()
        && options.getDriverConfig().getOptionsCount() == 0
        && options.getLabelsMap().keySet().stream().allMatch(key -> isImplied(service, key));
  }

  /** A project sets the kind of all its volumes. In a stack, only the user sets that label. */
  private static boolean isImplied(Annotations service, String volumeLabel) {
    return volumeLabel.equals(VolumeKind.LABEL) && ProjectLabels.isProject(service);
  }
}
