package dev.swarm.core.control.service;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.volume.VolumeClaims;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.ProjectVolume;
import dev.swarm.v1.ProjectVolumeList;
import docker.swarmkit.v1.Mount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Maintains the volumes that the deploys of a Compose project have recorded. */
public final class RecordedVolumes {
  static final int VOLUMES_MAX = 500;
  static final int NAME_CHARS_MAX = 255;

  private RecordedVolumes() {}

  /** Adds a deploy's volumes. A later entry replaces an earlier one with the same name. */
  public static ProjectVolumeList add(ProjectVolumeList recorded, List<ProjectVolume> deployed) {
    SequencedMap<String, ProjectVolume> byName = new LinkedHashMap<>();
    recorded.getEntriesList().forEach(volume -> byName.putLast(volume.getName(), volume));
    deployed.forEach(volume -> byName.putLast(volume.getName(), volume));
    byName.values().removeIf(volume -> !isRecordable(volume));
    // A forgotten volume is only kept, so the limit loses no data.
    while (byName.size() > VOLUMES_MAX) {
      byName.pollFirstEntry();
    }
    return ProjectVolumeList.newBuilder().addAllEntries(byName.values()).build();
  }

  private static boolean isRecordable(ProjectVolume volume) {
    return switch (volume.getKind()) {
      case DECLARED, DECLARED_CLUSTER, ANONYMOUS -> volume.getName().length() <= NAME_CHARS_MAX;
      case KEPT, UNRECOGNIZED -> false;
    };
  }

  /**
   * Omits the volumes that the project's services mount as external. A rollback, a {@code stack
   * deploy} or an older client changes the services without the record.
   */
  public static ProjectState withoutExternal(Snapshot state, ProjectState project) {
    if (!project.hasVolumes()) {
      return project;
    }
    List<ProjectVolume> external =
        state.services().stream()
            .map(Service::spec)
            .filter(spec -> StackLabel.of(spec.getAnnotations()).equals(project.getStack()))
            .flatMap(spec -> spec.getTask().getContainer().getMountsList().stream())
            .filter(RecordedVolumes::isExternal)
            .map(mount -> ProjectVolume.newBuilder().setName(mount.getSource()).build())
            .toList();
    return project.toBuilder().setVolumes(add(project.getVolumes(), external)).build();
  }

  private static boolean isExternal(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME
        && !mount.getVolumeOptions().containsLabels(StackLabel.KEY)
        && !mount.getVolumeOptions().containsLabels(ProjectLabels.UNDECLARED);
  }

  /** Keeps only the volumes that a later {@code down --volumes} would still delete. */
  static void forgetDeleted(Snapshot state, ProjectState.Builder project) {
    VolumeClaims claims = new VolumeClaims(state);
    Set<String> remaining =
        state.table(StoredKinds.VOLUMES).stream()
            .filter(copy -> claims.otherOwner(project.getStack(), copy.name()).isEmpty())
            .flatMap(copy -> VolumeClaims.sourcesOf(copy.name()).stream())
            .collect(Collectors.toSet());
    List<ProjectVolume> kept =
        project.getVolumes().getEntriesList().stream()
            .filter(volume ->
                volume.getKind() == ProjectVolume.Kind.DECLARED_CLUSTER
                    ? ClusterVolumes.named(state, volume.getName()).isPresent()
                    : remaining.contains(volume.getName()))
            .toList();
    project.clearVolumes();
    if (!kept.isEmpty()) {
      project.getVolumesBuilder().addAllEntries(kept);
    }
  }
}
