package dev.swarm.core.data.csi;

import dev.swarm.core.Sha256;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.UseOrBuilder;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.Topology;
import docker.swarmkit.v1.VolumeInfo;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Looks up cluster volumes, their drivers and their secrets. */
public final class ClusterVolumes {
  /** Begins the source of a mount that takes any volume of a group. */
  public static final String GROUP = "group:";

  private ClusterVolumes() {}

  public static Optional<ClusterVolume> named(Snapshot state, String name) {
    return state.table(StoredKinds.CLUSTER_VOLUMES).find(name);
  }

  /**
   * Returns the kind of data that a name in a command refers to. If a local volume and a cluster
   * volume have the same name, the local volume is meant.
   */
  public static TaskData dataNamed(Snapshot state, String name) {
    return named(state, name).isPresent() && Volumes.named(state, name).isEmpty()
        ? new TaskData.ClusterVolume(name)
        : TaskData.named(name);
  }

  /** Returns all volumes, sorted by name. */
  public static Stream<ClusterVolume> all(Snapshot state) {
    return state.table(StoredKinds.CLUSTER_VOLUMES).stream()
        .sorted(Comparator.comparing(ClusterVolume::name));
  }

  public static Change put(ClusterVolumeState.Builder volume) {
    return new Change.Put<>(
        StoredKinds.CLUSTER_VOLUMES, new ClusterVolume(Meta.NONE, volume.build()));
  }

  public static Change remove(ClusterVolume volume) {
    return new Change.Remove(StoredKinds.CLUSTER_VOLUMES, volume.name());
  }

  /** Returns the mount's source with the replica's values for its templates. */
  static String source(Task task, Mount mount) {
    return VolumeNames.of(mount, task.template(), task.slot(), null);
  }

  /** Returns the volume that a mount's source names, or the volumes of the group that it names. */
  static Stream<ClusterVolume> matching(Snapshot state, String source) {
    return source.startsWith(GROUP)
        ? all(state).filter(volume -> source.equals(GROUP + volume.spec().getGroup()))
        : named(state, source).stream();
  }

  /** Returns the volumes that the task's mounts can select. */
  static Stream<ClusterVolume> candidates(Snapshot state, Task task) {
    return task.template().spec().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.CLUSTER)
        .flatMap(mount -> matching(state, source(task, mount)))
        .distinct();
  }

  /** Returns the use's task, unless it has ended. */
  public static Optional<Task> liveTask(Snapshot state, UseOrBuilder use) {
    return state
        .tasks()
        .find(new TaskId(use.getTaskId()))
        .filter(task -> task.occupiesNode() && task.node().value().equals(use.getNodeId()));
  }

  /** Returns the use's task, if it should keep running or start. */
  static Optional<Task> wantedTask(Snapshot state, UseOrBuilder use) {
    return liveTask(state, use).filter(task -> task.isRunnable() && !use.getRevoked());
  }

  static boolean isSameReplica(Task first, Task second) {
    return first.serviceId().equals(second.serviceId()) && first.slot().equals(second.slot());
  }

  /** Whether the node is Down or was removed. */
  static boolean isLost(Snapshot state, String node) {
    return state.nodes().find(new NodeId(node)).map(Node::isDown).orElse(true);
  }

  /** Whether a drain is about to replace the task. A running job finishes first. */
  static boolean isBeingDrained(Snapshot state, Task task) {
    return state.nodes().find(task.node()).filter(Node::isDrained).isPresent()
        && state
            .services()
            .find(task.serviceId())
            .filter(service -> service.isSystem() || service.mode().isJob())
            .isEmpty();
  }

  /** Returns what the node's plugin reports, if the node can mount the driver's volumes. */
  static Optional<NodeCSIInfo> driverOn(Node node, VolumeSpec spec) {
    return plugin(node, spec).filter(info -> !info.getNodeId().isEmpty());
  }

  /** Whether the volume is accessible from the node that the driver describes. */
  static boolean isInTopology(NodeCSIInfo driver, ClusterVolume volume) {
    Set<Map.Entry<String, String>> own = driver.getAccessibleTopology().getSegmentsMap().entrySet();
    List<Topology> places = volume.state().getInfo().getAccessibleTopologyList();
    return places.isEmpty()
        || places.stream().anyMatch(place -> own.containsAll(place.getSegmentsMap().entrySet()));
  }

  /** Returns the connected managers that can call the driver's controller service. */
  public static List<NodeId> controllers(Snapshot state, VolumeSpec spec) {
    return state.nodes().stream()
        .filter(node -> node.role() == NodeRole.MANAGER && node.isReady() && !node.lacksItsEngine())
        .filter(node -> plugin(node, spec).filter(NodeCSIInfo::getController).isPresent())
        .map(Node::id)
        .sorted()
        .toList();
  }

  /**
   * Returns the node's report of the driver's plugin. Empty for a Docker Engine node, which reports
   * its plugins too, but is never sent cluster volumes.
   */
  private static Optional<NodeCSIInfo> plugin(Node node, VolumeSpec spec) {
    if (node.description().getCsiInfoCount() == 0 || !node.runsSupportedDaemon()) {
      return Optional.empty();
    }
    String name = driverName(spec);
    return node.description().getCsiInfoList().stream()
        .filter(info -> info.getPluginName().equals(name))
        .findFirst();
  }

  static String driverName(VolumeSpec spec) {
    return PluginName.normalize(spec.getDriver().getName());
  }

  /**
   * Returns the name under which nodes mount a volume. It follows from the disk, so that a node
   * finds its earlier mount if the swarm forgot the volume and then created it again.
   */
  static String mountName(VolumeSpec spec, VolumeInfo info) {
    return Sha256.hex(driverName(spec) + "/" + info.getVolumeId()).substring(0, 32);
  }

  /** Returns the current version of a secret. */
  public static Optional<Secret> secret(Snapshot state, String name) {
    return Lookups.named(state.secrets(), name);
  }

  /** Returns the first volume whose driver needs the secret. */
  public static Optional<ClusterVolume> usingSecret(Snapshot state, String name) {
    return all(state)
        .filter(volume ->
            volume.spec().getSecretsList().stream()
                .anyMatch(secret -> secret.getSecret().equals(name)))
        .findFirst();
  }
}
