package dev.swarm.worker.engine.support;

import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.VolumeAssignment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The CSI plugins of a node. No method blocks, and each is idempotent. The caller makes one call
 * for a volume at a time.
 */
public interface CsiHost {
  /** Returns what the enabled plugins report about this node. */
  CompletionStage<List<NodeCSIInfo>> describe();

  /** Makes a call for the leader. The result reports a failure. */
  CompletionStage<DriverResult> call(DriverCall call);

  /**
   * Returns the directory at which {@link #mount} will put the volume. It may still be empty. Its
   * parent is named after the volume's ID.
   */
  CompletionStage<String> reserve(VolumeAssignment volume, boolean readOnly);

  /** Whether one of the task's mounts binds a directory from {@link #reserve}. */
  static boolean isClusterVolume(Task task, Mount mount) {
    Path parent =
        mount.getType() == Mount.Type.BIND ? Path.of(mount.getSource()).getParent() : null;
    return parent != null
        && task.getClusterVolumesList().stream()
            .anyMatch(volume -> parent.endsWith(volume.getId()));
  }

  /**
   * Stages and publishes the volume. Fails with an {@code EngineException}, which is "away" if the
   * plugin did not answer.
   *
   * @param secrets the values of the volume's secrets, by key
   */
  CompletionStage<Void> mount(
      VolumeAssignment volume, boolean readOnly, Map<String, String> secrets);

  /** Whether a directory from {@link #reserve} is a mount point now. */
  CompletionStage<Boolean> isMounted(String directory);
}
