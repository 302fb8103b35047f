package dev.swarm.core.operation.backup;

import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the backups of a Compose project's host paths after its directory has moved. */
final class ProjectPaths {
  private final Snapshot state;
  private final List<PathCopy> copies;

  ProjectPaths(Snapshot state) {
    this.state = state;
    copies = PathCoverage.all(state);
  }

  /**
   * If the path lies in a project's directory, adds the project's name and the relative path to the
   * path's backup.
   */
  static void describe(Snapshot state, PathCopy copy, VolumeBackup.Builder backup) {
    copy.stacks().stream()
        .filter(
            stack -> PathCoverage.isInDirectory(state, List.of(stack), copy.path(), copy.node()))
        .findFirst()
        .ifPresent(stack ->
            backup
                .setProject(stack)
                .setPathInProject(copy.path().substring(directory(state, stack).length())));
  }

  private static String directory(Snapshot state, String stack) {
    return ProjectControl.find(state, stack).getDirectory().getPath();
  }

  /** Returns a backup in which the projects' paths have their present names. */
  StoredBackup relocate(StoredBackup backup) {
    StoredBackup.Builder relocated = backup.toBuilder();
    for (VolumeBackup.Builder volume : relocated.getVolumesBuilderList()) {
      presentPath(volume.build())
          .filter(path ->
              backup.getVolumesList().stream().noneMatch(other -> other.getName().equals(path)))
          .ifPresent(volume::setName);
    }
    return relocated.build();
  }

  /**
   * Returns where a saved path is now, if it lay in a project's directory. Empty if the project
   * still mounts the saved path, even if the directory has moved.
   */
  private Optional<String> presentPath(VolumeBackup saved) {
    String stack = saved.getProject();
    if (stack.isEmpty() || directory(state, stack).isEmpty()) {
      return Optional.empty();
    }
    String path = directory(state, stack) + saved.getPathInProject();
    boolean stays = copiesOf(stack, saved.getName()).anyMatch(copy -> !copy.services().isEmpty());
    return stays ? Optional.empty() : copiesOf(stack, path).findFirst().map(PathCopy::path);
  }

  private Stream<PathCopy> copiesOf(String stack, String path) {
    return copies.stream()
        .filter(copy -> copy.path().equals(path) && copy.stacks().contains(stack));
  }
}
