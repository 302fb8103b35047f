package dev.swarm.core.progress;

import dev.swarm.core.data.csi.Disks;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumePublishStatus;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides when a client's wait for a volume's driver ends. */
public final class ClusterVolumeProgress {
  private ClusterVolumeProgress() {}

  /** Returns the progress of a creation. {@code now} is empty if the volume no longer exists. */
  public static Progress ofCreation(Volume created, Optional<Volume> now) {
    Volume volume = now.filter(found -> !found.getPendingDelete()).orElse(null);
    if (volume == null) {
      return progress(
          Progress.State.FAILED, "cluster volume %s was removed".formatted(name(created)));
    }
    if (volume.hasVolumeInfo()) {
      return progress(Progress.State.DONE, "");
    }
    return volume.getError().isEmpty()
        ? progress(Progress.State.WAITING, "the driver is creating the volume")
        : progress(
            Progress.State.FAILED,
            "cluster volume %s: %s; the leader keeps retrying until you remove the volume ('swarm volume rm %s')"
                .formatted(name(volume), volume.getError(), name(volume)));
  }

  /** Returns the progress of a removal. {@code now} is empty if the volume no longer exists. */
  public static Progress ofRemoval(Optional<Volume> now) {
    if (now.isEmpty()) {
      return progress(Progress.State.DONE, "");
    }
    Volume volume = now.get();
    if (volume.getInUseElsewhere()) {
      return progress(
          Progress.State.FAILED,
          "cluster volume %s: %s; %s"
              .formatted(name(volume), volume.getError(), Disks.inUseElsewhere(name(volume))));
    }
    return error(volume)
        .map(error ->
            progress(
                Progress.State.FAILED,
                "cluster volume %s: %s; the leader keeps retrying, unless you make it forget the volume without deleting its data ('swarm volume rm --force %s')"
                    .formatted(name(volume), error, name(volume))))
        .orElseGet(() ->
            progress(
                Progress.State.WAITING,
                volume.getPublishStatusCount() > 0
                    ? "the volume is still attached to a node"
                    : "the driver is deleting the volume"));
  }

  /** Returns the error of the driver's last call, if the leader still retries that call. */
  private static Optional<String> error(Volume volume) {
    return Stream.concat(
            Stream.of(volume.getError()),
            volume.getPublishStatusList().stream().map(VolumePublishStatus::getMessage))
        .filter(error -> !error.isEmpty())
        .findFirst();
  }

  private static String name(Volume volume) {
    return volume.getSpec().getAnnotations().getName();
  }

  private static Progress progress(Progress.State state, String message) {
    return Progress.newBuilder().setState(state).setMessage(message).build();
  }
}
