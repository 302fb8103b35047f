package dev.swarm.core.store;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which tasks must be the only writer of their data. A task on a Down node may still run,
 * so no other task may write what that task can reach on shared storage, or use its fixed address.
 */
public final class SoleWriters {
  private static final TableIndex<Task, String> STOPPING_BY_SERVICE_NAME =
      TableIndex.byEach(task ->
          task.isRunnable() || !task.occupiesNode()
              ? List.of()
              : List.of(task.template().service().getName()));

  private SoleWriters() {}

  /** Whether the service runs one task at a time, or would after a start. */
  public static boolean isSingleReplica(Service service) {
    return switch (service.mode()) {
      case ServiceMode.Replicated(int replicas) ->
          replicas == 1 || (replicas == 0 && StoppedServices.startedReplicas(service.spec()) <= 1);
      case ServiceMode.ReplicatedJob(int completions, int concurrent) ->
          Math.min(concurrent, completions) <= 1;
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> false;
    };
  }

  private static boolean appliesTo(Snapshot snapshot, Service service) {
    return snapshot.has(ClusterFeature.DATA_SAFETY)
        && !service.mode().isGlobal()
        && !MultipleWriters.areAllowed(latest(snapshot, service).spec().getAnnotations());
  }

  /** A consent applies without the canaries' promotion. */
  private static Service latest(Snapshot snapshot, Service version) {
    return snapshot.services().find(version.id()).orElse(version);
  }

  /** Whether a task with this spec must stop before the replica's next task starts. */
  public static boolean forbidsOverlap(Snapshot snapshot, Service service, TaskSpec task) {
    if (task.getContainer().getMountsCount() == 0 || !appliesTo(snapshot, service)) {
      return false;
    }
    return Storage.of(task) == Storage.LOCAL
        || (isSingleReplica(service) && !HostData.writtenPaths(task).isEmpty())
        || ownVolumes(service, task).findAny().isPresent();
  }

  /** Returns the writable volumes that no other replica mounts. */
  private static Stream<Mount> ownVolumes(Service service, TaskSpec task) {
    boolean single = isSingleReplica(service);
    return task.getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() != Mount.Type.BIND && Storage.of(mount) != Storage.NONE)
        .filter(mount -> single || mount.getSource().contains(".Task.Slot"));
  }

  /** Whether an assigned task is the only writer of data that other nodes can reach. */
  public static boolean writesSharedData(Snapshot snapshot, Service service, Task task) {
    return snapshot.has(ClusterFeature.DATA_SAFETY)
        && task.slot() instanceof Slot.Replica
        && (hasExclusiveVolume(snapshot, task)
            || sharedSources(snapshot, service, task).findAny().isPresent());
  }

  /** Whether an assigned task's replacement must not start while the task may still run. */
  public static boolean isExclusive(Snapshot snapshot, Service service, Task task) {
    return writesSharedData(snapshot, service, task) || fixedAddress(service, task).isPresent();
  }

  /**
   * Returns an address of the task that is fixed: in its own spec, or in the spec of {@code
   * service}, whose next task needs it.
   */
  public static Optional<String> fixedAddress(Service service, Task task) {
    if (task.networks().isEmpty()) {
      return Optional.empty();
    }
    return Stream.of(task.template().spec(), service.spec().getTask())
        .flatMap(spec -> FixedAddress.allOf(spec).stream())
        .map(FixedAddress::address)
        .filter(address ->
            task.networks().stream()
                .flatMap(attachment -> attachment.addresses().stream())
                .anyMatch(held -> Addresses.bare(held).equals(address)))
        .findFirst();
  }

  static boolean hasExclusiveVolume(Snapshot snapshot, Task task) {
    return task.occupiesNode()
        && ClusterVolume.isMountedBy(task.template().spec())
        && snapshot.table(StoredKinds.CLUSTER_VOLUMES).stream()
            .anyMatch(volume -> volume.isExclusiveTo(task.id()));
  }

  /** The attachments of an exclusive cluster volume keep its writers apart, so it is left out. */
  private static Stream<String> sharedSources(Snapshot snapshot, Service service, Task task) {
    TaskSpec spec = task.template().spec();
    Node node = snapshot.nodes().get(task.node());
    if (spec.getContainer().getMountsCount() == 0
        || node == null
        || !appliesTo(snapshot, service)) {
      return Stream.empty();
    }
    Stream<String> volumes =
        ownVolumes(service, spec)
            .filter(mount -> isSharedVolume(snapshot, task, mount, node))
            .map(Mount::getSource);
    Stream<String> paths =
        HostData.writtenPaths(spec).stream()
            .filter(
                path -> isSingleReplica(service) && isSharedPath(snapshot, service, path, node));
    return Stream.concat(volumes, paths);
  }

  private static boolean isSharedVolume(Snapshot snapshot, Task task, Mount mount, Node node) {
    if (mount.getType() == Mount.Type.CLUSTER) {
      return !hasExclusiveVolume(snapshot, task);
    }
    return Storage.of(mount) == Storage.SHARED
        || isBoundToSharedPath(snapshot, mount, node)
        || Storage.isShared(
            node.description(), VolumeNames.of(mount, task.template(), task.slot(), node));
  }

  /** Whether the volume has the option {@code o: bind}, and a directory on a shared file system. */
  public static boolean isBoundToSharedPath(Snapshot snapshot, Mount mount, Node node) {
    return snapshot.has(ClusterFeature.DATA_SAFETY)
        && HostData.boundPath(mount)
            .filter(path -> HostData.isOnSharedMount(node.description(), path))
            .isPresent();
  }

  /** Whether the node, the service's record or its label says that other nodes have the path. */
  public static boolean isSharedPath(Snapshot snapshot, Service service, String path, Node node) {
    return HostData.isOnSharedMount(node.description(), path)
        || new HostPathMount(path, true, false).isSharedBy(service.spec())
        || snapshot
            .table(StoredKinds.PATH_HOMES)
            .find(service.name())
            .filter(home -> home.state().getSharedPathsList().contains(path))
            .isPresent();
  }

  /** Whether the task's node ends it after {@code --on-disconnect}. Docker Engine does not. */
  public static boolean isFenced(Task task, Node node) {
    return ReplacementPolicy.fence(task).isPresent() && node.runsDaemon();
  }

  /**
   * Returns from when the service's next task may have the shared data or the fixed address of a
   * task whose end has not been reported; {@link Instant#MAX} if only that report or the operator
   * can end the wait.
   */
  public static Instant freeAt(Snapshot snapshot, Service service, Task old) {
    Node node = snapshot.nodes().get(old.node());
    // A held task has not started.
    if (node == null
        || !old.occupiesNode()
        || old.isHeld()
        || (sharedSources(snapshot, service, old).findAny().isEmpty()
            && fixedAddress(service, old).isEmpty())
        || node.isDrainedWhileDown()) {
      return Instant.MIN;
    }
    if (!node.isDown()) {
      return Instant.MAX;
    }
    if (isFenced(old, node)) {
      return ReplacementPolicy.fencedUntil(old, node).orElseThrow();
    }
    return RescheduleDelay.configured(latest(snapshot, service).spec().getAnnotations())
        .orElse(RescheduleDelay.NEVER)
        .endsAt(node.status().since());
  }

  /**
   * Returns a task that was marked for shutdown, but may still write the shared data of {@code
   * next}. It may belong to a slot that was scaled away, or to a removed service of the same name.
   */
  public static Optional<Task> earlierWriter(
      Snapshot snapshot, Service service, Task next, Instant now) {
    TaskSpec spec = next.template().spec();
    if (!forbidsOverlap(snapshot, service, spec)) {
      return Optional.empty();
    }
    Set<String> written = new HashSet<>(HostData.writtenPaths(spec));
    ownVolumes(service, spec).forEach(mount -> written.add(mount.getSource()));
    return snapshot
        .tasks()
        .in(STOPPING_BY_SERVICE_NAME, service.name())
        .filter(old ->
            old.serviceId().equals(service.id()) || !snapshot.services().contains(old.serviceId()))
        .filter(old -> isSingleReplica(service) || old.slot().equals(next.slot()))
        .filter(old -> freeAt(snapshot, service, old).isAfter(now))
        .filter(old -> sharedSources(snapshot, service, old).anyMatch(written::contains))
        .min(Comparator.comparing(Task::id));
  }
}
