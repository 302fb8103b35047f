package dev.swarm.core.data.csi;

import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Use;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.VolumeAssignment;
import docker.swarmkit.v1.VolumeAttachment;
import docker.swarmkit.v1.VolumeSecret;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes the cluster volumes of an assigned task to its agent, controllers and clients. */
public final class TaskVolumes {
  private TaskVolumes() {}

  private record Used(ClusterVolume volume, Use use) {}

  /** Returns the task's uses in the order of its mounts. */
  private static List<Used> of(Snapshot state, Task task) {
    if (!ClusterVolume.isMountedBy(task.template().spec())) {
      return List.of();
    }
    return ClusterVolumes.candidates(state, task)
        .flatMap(volume -> volume.state().getUsesList().stream().map(use -> new Used(volume, use)))
        .filter(used -> used.use().getTaskId().equals(task.id().value()))
        .sorted(Comparator.comparingInt(used -> used.use().getMount()))
        .toList();
  }

  /** Whether the task must stop, because one of its volumes is drained or is leaving its node. */
  public static boolean isRevoked(Snapshot state, Task task) {
    return of(state, task).stream().anyMatch(used -> used.use().getRevoked());
  }

  public static boolean hasDrainedVolume(Snapshot state, Task task) {
    return of(state, task).stream()
        .anyMatch(used -> used.volume().spec().getAvailability() == VolumeAvailability.DRAIN);
  }

  /** Returns why the task must not start yet. */
  public static Optional<String> obstacle(Snapshot state, Task task) {
    return of(state, task).stream()
        .map(TaskVolumes::waiting)
        .filter(why -> !why.isEmpty())
        .findFirst();
  }

  private static String waiting(Used used) {
    Use use = used.use();
    if (use.getRevoked()) {
      return TaskPhrase.CLUSTER_VOLUME.text(used.volume().name() + " is leaving this node");
    }
    return use.getGranted() || !use.getWaiting().isEmpty()
        ? use.getWaiting()
        : TaskPhrase.CLUSTER_VOLUME.text(used.volume().name() + " is being attached");
  }

  /** Returns what the task's node needs for each mount. The secrets are given by their IDs. */
  public static List<VolumeAssignment> assignments(Snapshot state, Task task) {
    List<Used> all = of(state, task);
    return all.isEmpty() ? List.of() : all.stream().map(used -> assignment(state, used)).toList();
  }

  private static VolumeAssignment assignment(Snapshot state, Used used) {
    ClusterVolumeState volume = used.volume().state();
    VolumeAssignment.Builder assignment =
        VolumeAssignment.newBuilder()
            .setId(ClusterVolumes.mountName(volume.getSpec(), volume.getInfo()))
            .setName(used.volume().name())
            .setVolumeId(volume.getInfo().getVolumeId())
            .setDriver(Driver.newBuilder().setName(volume.getSpec().getDriver().getName()))
            .putAllVolumeContext(volume.getInfo().getVolumeContextMap())
            .setAccessMode(volume.getSpec().getAccessMode())
            .setWaiting(waiting(used));
    used.volume()
        .attachment(used.use().getNodeId())
        .ifPresent(
            attachment -> assignment.putAllPublishContext(attachment.getPublishContextMap()));
    for (VolumeSecret secret : volume.getSpec().getSecretsList()) {
      String id = ClusterVolumes.secret(state, secret.getSecret()).map(Secret::id).orElse("");
      assignment.addSecrets(secret.toBuilder().setSecret(id));
    }
    return assignment.build();
  }

  /** Returns the task's {@code Volumes} in the Engine API. */
  public static List<VolumeAttachment> shown(Snapshot state, Task task) {
    List<VolumeAttachment> shown = new ArrayList<>();
    for (Used used : of(state, task)) {
      Mount mount = task.template().spec().getContainer().getMounts(used.use().getMount());
      shown.add(
          VolumeAttachment.newBuilder()
              .setId(used.volume().state().getId())
              .setSource(mount.getSource())
              .setTarget(mount.getTarget())
              .build());
    }
    return shown;
  }

  /** Returns the uses of the volumes that have changed, whose tasks may be affected. */
  public static Stream<Use> changedUses(Delta delta) {
    return delta.of(StoredKinds.CLUSTER_VOLUMES).stream()
        .flatMap(changed -> changed.after().stream())
        .flatMap(volume -> volume.state().getUsesList().stream());
  }
}
