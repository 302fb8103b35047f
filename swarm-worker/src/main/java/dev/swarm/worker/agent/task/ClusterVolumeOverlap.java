package dev.swarm.worker.agent.task;

import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.VolumeAccessMode.Sharing;
import docker.swarmkit.v1.VolumeAssignment;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds a cluster volume that a task must not use while another task is stopping. The managers'
 * grant is not enough, because they may have forgotten the stopping task, as after a restore.
 */
final class ClusterVolumeOverlap {
  private ClusterVolumeOverlap() {}

  static Optional<String> between(Task starting, Task stopping) {
    return starting.getClusterVolumesList().stream()
        .filter(volume ->
            volume.getAccessMode().getSharing() == Sharing.NONE
                ? has(stopping, volume.getId())
                : writes(starting, volume.getId()) && writes(stopping, volume.getId()))
        .map(VolumeAssignment::getName)
        .findFirst();
  }

  static boolean has(Task task, String volume) {
    return task.getClusterVolumesList().stream().anyMatch(one -> one.getId().equals(volume));
  }

  private static boolean writes(Task task, String volume) {
    List<Mount> mounts =
        task.getSpec().getContainer().getMountsList().stream()
            .filter(mount -> mount.getType() == Mount.Type.CLUSTER)
            .toList();
    return IntStream.range(0, Math.min(mounts.size(), task.getClusterVolumesCount()))
        .anyMatch(
            i -> !mounts.get(i).getReadonly() && task.getClusterVolumes(i).getId().equals(volume));
  }
}
