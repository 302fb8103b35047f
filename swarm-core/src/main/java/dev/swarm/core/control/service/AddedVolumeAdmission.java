package dev.swarm.core.control.service;

import dev.swarm.core.model.spec.ExternalMounts;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.VolumeKind;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;

/**
 * Labels a volume that a user adds to a project's service with only its kind. A deploy mounts an
 * external volume in the same way, so without the label no node would create the added one.
 */
final class AddedVolumeAdmission {
  private AddedVolumeAdmission() {}

  static void apply(SpecChange change) {
    if (change.origin() != SpecChange.Origin.REQUEST || change.old().isEmpty()) {
      return;
    }
    List<Mount> added =
        externalMounts(change.spec()).stream()
            .filter(mount -> mount.getVolumeOptions().containsLabels(VolumeKind.LABEL))
            .filter(mount -> !isDeployedAsExternal(change, mount.getSource()))
            .toList();
    if (added.isEmpty()) {
      return;
    }
    ServiceSpec.Builder spec = change.spec().toBuilder();
    for (Mount.Builder mount : spec.getTaskBuilder().getContainerBuilder().getMountsBuilderList()) {
      if (added.contains(mount.build())) {
        mount.getVolumeOptionsBuilder().putLabels(ProjectLabels.UNDECLARED, "true");
      }
    }
    change.amend(spec.build());
  }

  private static boolean isDeployedAsExternal(SpecChange change, String volume) {
    return change.state().services().stream()
        .flatMap(service -> externalMounts(service.spec()).stream())
        .anyMatch(mount -> mount.getSource().equals(volume));
  }

  private static List<Mount> externalMounts(ServiceSpec spec) {
    return ExternalMounts.of(spec.getAnnotations(), spec.getTask());
  }
}
