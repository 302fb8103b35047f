package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.stream.Stream;

/**
 * A named volume or a host path that a container writes.
 *
 * @param name the source, with its template expanded
 */
public record WrittenData(Mount mount, String name) {
  /** The network file system that every simulated host mounts. */
  public static final String SHARED_MOUNT = "/mnt/nfs";

  /** Below this directory, a host's CSI plugins mount the cluster volumes. */
  public static final String PLUGIN_MOUNTS = "/plugin/";

  /** On every host, this path is too large for a backup without a label. */
  public static final String LARGE_PATH = "/srv/data";

  static Stream<WrittenData> of(Container container) {
    return mounts(container.task().getSpec())
        // A replica's choice within a group of cluster volumes is not in its spec.
        .filter(mount -> !mount.getSource().startsWith("group:"))
        .map(mount ->
            new WrittenData(
                mount,
                mount
                    .getSource()
                    .replace("{{.Task.Slot}}", Long.toString(container.task().getSlot()))));
  }

  static Stream<Mount> mounts(TaskSpec task) {
    return task.getContainer().getMountsList().stream()
        .filter(mount ->
            !mount.getReadonly()
                && !mount.getSource().isEmpty()
                && !mount.getSource().endsWith(".sock"));
  }

  public static boolean isOnSharedMount(Mount mount) {
    return mount.getSource().startsWith(SHARED_MOUNT);
  }

  /** Whether the service runs at most one task at a time. */
  public static boolean isSingleReplica(ServiceSpec spec) {
    return spec.hasReplicatedJob()
        ? Math.min(
                spec.getReplicatedJob().getMaxConcurrent(),
                spec.getReplicatedJob().getTotalCompletions())
            <= 1
        : spec.hasReplicated() && spec.getReplicated().getReplicas() <= 1;
  }

  /** Whether tasks on other nodes reach the same files. */
  boolean isShared() {
    return mount.getType() == Mount.Type.CLUSTER
        || isOnSharedMount(mount)
        || mount.getVolumeOptions().hasDriverConfig();
  }

  boolean isLocalVolume() {
    return mount.getType() == Mount.Type.VOLUME && !isShared();
  }

  /** Whether each replica has its own. */
  boolean isTemplated() {
    return mount.getSource().contains("{{");
  }
}
