package dev.swarm.compose.sync;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares a project's local files with the volumes that they were copied to. */
public final class ProjectCopies {
  private ProjectCopies() {}

  /**
   * Returns a warning for each writable bind source that differs from its volume, or cannot be
   * compared. Changes nothing and never fails, also after the stack was removed.
   */
  public static List<String> differences(
      ComposeProject project, String stack, ProjectCluster cluster) {
    List<String> warnings = new ArrayList<>();
    try {
      ListVolumesResponse listing = cluster.volumes();
      if (listing.getProject().hasDirectory()) {
        return List.of();
      }
      Set<String> existing =
          listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
      LocalBinds local = new LocalBinds(project, StackNamespace.named(stack), Set.of(), existing);
      for (Path source : local.volumes().keySet()) {
        if (existing.contains(local.volumeName(source))) {
          SourceVolume volume = new SourceVolume(source, local, ProjectOptions.DEFAULTS, cluster);
          volume.compareOnly();
          warnings.addAll(volume.warnings());
        }
      }
    } catch (IOException | RuntimeException e) {
      warnings.add("cannot compare the project's directories with their volumes: " + Reason.of(e));
    }
    return warnings;
  }
}
