package dev.swarm.core.data.csi;

import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import dev.swarm.v1.ClusterVolumeState.Owner;
import dev.swarm.v1.ClusterVolumeState.Use;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the cluster volumes of a task on a node. A task may be assigned while its predecessor
 * still has the volume; {@link Attachments} decides when it may start.
 */
public record ClusterVolumePlacement(Snapshot state) {
  /** Keeps a volume's record small. */
  static final int TASKS_MAX = 1000;

  private static final int REASONS_MAX = 3;

  private sealed interface Choice {}

  /** Maps the position of each cluster mount to its volume. */
  private record Chosen(SortedMap<Integer, ClusterVolume> volumes) implements Choice {}

  private record Refused(String why) implements Choice {}

  /** Returns why the task cannot have its volumes on the node. */
  public Optional<String> obstacle(Task task, Node node) {
    return choose(task, node) instanceof Refused(String why) ? Optional.of(why) : Optional.empty();
  }

  /**
   * Returns up to three reasons, if the task cannot have its volumes on any Ready and active node.
   */
  public Optional<String> obstacleEverywhere(Task task) {
    Set<String> reasons = new TreeSet<>();
    for (Node node : state.nodes().values()) {
      if (node.isReady() && node.isActive()) {
        Optional<String> obstacle = obstacle(task, node);
        if (obstacle.isEmpty()) {
          return obstacle;
        }
        reasons.add(obstacle.get());
      }
    }
    return reasons.stream().limit(REASONS_MAX).reduce((first, next) -> first + "; " + next);
  }

  /**
   * Whether assigning the task to this node would detach a single-node volume from another node. A
   * node on which the replica's last task failed to start does not count.
   */
  public boolean movesVolume(Task task, Node node) {
    return choose(task, node) instanceof Chosen chosen
        && chosen.volumes().values().stream()
            .filter(ClusterVolume::isSingleNode)
            .flatMap(volume -> volume.state().getAttachmentsList().stream())
            .filter(attachment -> attachment.getPhase() != Attachment.Phase.LEAVING)
            .map(attachment -> new NodeId(attachment.getNodeId()))
            .anyMatch(other -> !other.equals(node.id()) && !failedToStartOn(task, other));
  }

  /** Returns the node on which an earlier task of the replica still has a single-node volume. */
  public Optional<Node> nodeOfPredecessor(Task task) {
    return ClusterVolumes.candidates(state, task)
        .filter(ClusterVolume::isSingleNode)
        .flatMap(volume -> volume.state().getUsesList().stream())
        .filter(use -> use.getGranted() && !use.getRevoked())
        .flatMap(use -> state.tasks().find(new TaskId(use.getTaskId())).stream())
        .filter(other -> ClusterVolumes.isSameReplica(other, task))
        .findFirst()
        .flatMap(other -> state.nodes().find(other.node()));
  }

  /**
   * Returns the other services that mount one of the task's single-node volumes, if that volume is
   * not attached yet. The task's node then becomes the node for those services too.
   */
  public Stream<Service> sharers(Task task) {
    Set<String> free =
        ClusterVolumes.candidates(state, task)
            .filter(volume -> volume.isSingleNode() && volume.state().getAttachmentsCount() == 0)
            .map(ClusterVolume::name)
            .collect(Collectors.toSet());
    return free.isEmpty()
        ? Stream.empty()
        : state.services().stream()
            .filter(other -> !other.id().equals(task.serviceId()) && mountsAny(other, free));
  }

  private static boolean mountsAny(Service service, Set<String> volumes) {
    return service.spec().getTask().getContainer().getMountsList().stream()
        .anyMatch(
            mount -> mount.getType() == Mount.Type.CLUSTER && volumes.contains(mount.getSource()));
  }

  private boolean failedToStartOn(Task task, NodeId node) {
    return state.tasksIn(task.serviceId(), task.slot()).reversed().stream()
        .filter(earlier -> earlier.node().equals(node))
        .findFirst()
        .filter(last -> last.state().isTerminal() && !last.attempt().hasRun())
        .isPresent();
  }

  /** Returns the changes that record the uses of a task, which has no obstacle on the node. */
  public List<Change> claim(Task task, TaskId id, Node node) {
    if (!(choose(task, node) instanceof Chosen chosen)) {
      throw new IllegalStateException(
          "the cluster volumes of task %s forbid node %s".formatted(id, node.id()));
    }
    List<Change> changes = new ArrayList<>();
    for (ClusterVolume volume : ClusterVolumes.candidates(state, task).toList()) {
      ClusterVolumeState.Builder next = volume.state().toBuilder().clearUses().clearOwners();
      volume.state().getUsesList().stream()
          .filter(use -> !use.getTaskId().equals(id.value()))
          .forEach(next::addUses);
      boolean taken = chosen.volumes().containsValue(volume);
      volume.state().getOwnersList().stream()
          .filter(owner -> !isOwner(owner, task) && (!taken || isActive(owner)))
          .forEach(next::addOwners);
      chosen
          .volumes()
          .forEach((position, each) -> {
            if (each.equals(volume)) {
              addUse(next, task, id, node, position);
            }
          });
      if (!next.build().equals(volume.state())) {
        changes.add(ClusterVolumes.put(next));
      }
    }
    return changes;
  }

  private static void addUse(
      ClusterVolumeState.Builder volume, Task task, TaskId id, Node node, int position) {
    Mount mount = task.template().spec().getContainer().getMounts(position);
    volume
        .addUsesBuilder()
        .setTaskId(id.value())
        .setNodeId(node.id().value())
        .setMount(position)
        .setWrites(!mount.getReadonly());
    if (mount.getSource().startsWith(ClusterVolumes.GROUP)) {
      Owner.Builder owner =
          volume
              .addOwnersBuilder()
              .setService(task.template().service().getName())
              .setTarget(mount.getTarget());
      switch (task.slot()) {
        case Slot.Replica(int number) -> owner.setReplica(number);
        case Slot.OnNode(NodeId own) -> owner.setNodeId(own.value());
      }
    }
  }

  private Choice choose(Task task, Node node) {
    SortedMap<Integer, ClusterVolume> chosen = new TreeMap<>();
    List<Mount> mounts = task.template().spec().getContainer().getMountsList();
    for (int position = 0; position < mounts.size(); position++) {
      Mount mount = mounts.get(position);
      if (mount.getType() != Mount.Type.CLUSTER) {
        continue;
      }
      List<ClusterVolume> candidates = candidates(task, mount, chosen.values());
      Optional<ClusterVolume> free =
          candidates.stream()
              .filter(volume -> obstacle(volume, task, mount, node, chosen.values()).isEmpty())
              .findFirst();
      if (free.isEmpty()) {
        return new Refused(
            candidates.size() == 1
                ? obstacle(candidates.getFirst(), task, mount, node, chosen.values()).orElseThrow()
                : noVolume(ClusterVolumes.source(task, mount)));
      }
      chosen.put(position, free.get());
    }
    return new Chosen(chosen);
  }

  private static String noVolume(String source) {
    return TaskPhrase.CLUSTER_VOLUME.text(
        source.startsWith(ClusterVolumes.GROUP)
            ? "group %s has no free volume"
                .formatted(source.substring(ClusterVolumes.GROUP.length()))
            : source + " does not exist");
  }

  /**
   * Returns the volumes to try, in order. A replica waits for the volume that has its data, unless
   * that volume is drained. It takes another replica's volume only if the group has no unused one.
   */
  private List<ClusterVolume> candidates(Task task, Mount mount, Collection<ClusterVolume> chosen) {
    String source = ClusterVolumes.source(task, mount);
    if (!source.startsWith(ClusterVolumes.GROUP)) {
      return ClusterVolumes.matching(state, source).toList();
    }
    List<ClusterVolume> group =
        ClusterVolumes.matching(state, source)
            .filter(volume -> volume.spec().getAvailability() != VolumeAvailability.DRAIN)
            .filter(volume -> !chosen.contains(volume) || !volume.excludes(false, false))
            .toList();
    Optional<ClusterVolume> own =
        ownedBy(group, owner -> isOwner(owner, task) && owner.getTarget().equals(mount.getTarget()))
            .or(() -> ownedBy(group, owner -> isOwner(owner, task) && !mounts(task, owner)));
    return own.map(List::of)
        .orElseGet(() ->
            group.stream()
                .filter(volume -> !isReserved(volume, !mount.getReadonly()))
                .sorted(Comparator.comparingInt(volume -> volume.state().getOwnersCount()))
                .toList());
  }

  private static Optional<ClusterVolume> ownedBy(List<ClusterVolume> group, Predicate<Owner> test) {
    return group.stream()
        .filter(volume -> volume.state().getOwnersList().stream().anyMatch(test))
        .findFirst();
  }

  private static boolean mounts(Task task, Owner owner) {
    return task.template().spec().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getTarget().equals(owner.getTarget()));
  }

  /**
   * Whether a replica owns this volume of a group, and cannot share it with the mount. An owner
   * keeps its volume even while its task is being replaced.
   */
  private boolean isReserved(ClusterVolume volume, boolean writes) {
    return volume.excludes(true, writes)
        && volume.state().getOwnersList().stream().anyMatch(this::isActive);
  }

  private static boolean isOwner(Owner owner, Task task) {
    return owner.getService().equals(task.template().service().getName())
        && slot(owner).equals(task.slot());
  }

  private boolean isActive(Owner owner) {
    return state.serviceNamed(owner.getService()).stream()
        .flatMap(service -> state.tasksIn(service.id(), slot(owner)).stream())
        .anyMatch(
            task -> task.isRunnable() && task.state() != TaskState.COMPLETE && mounts(task, owner));
  }

  private static Slot slot(Owner owner) {
    return owner.getReplica() == 0
        ? new Slot.OnNode(new NodeId(owner.getNodeId()))
        : new Slot.Replica(owner.getReplica());
  }

  private Optional<String> obstacle(
      ClusterVolume volume, Task task, Mount mount, Node node, Collection<ClusterVolume> chosen) {
    if (!volume.state().hasInfo() && !volume.state().getError().isEmpty()) {
      return Optional.of(TaskPhrase.DRIVER_ERROR.text(volume.name(), volume.state().getError()));
    }
    return whyUnusable(volume, task, mount, node, chosen)
        .map(why -> TaskPhrase.CLUSTER_VOLUME.text(volume.name() + " " + why));
  }

  private Optional<String> whyUnusable(
      ClusterVolume volume, Task task, Mount mount, Node node, Collection<ClusterVolume> chosen) {
    Optional<String> unavailable = unavailable(volume, mount);
    if (unavailable.isPresent()) {
      return unavailable;
    }
    Optional<String> inUse = inUse(volume, task, mount, node);
    if (inUse.isPresent()) {
      return inUse;
    }
    return unreachable(volume, node, chosen);
  }

  private static Optional<String> unavailable(ClusterVolume volume, Mount mount) {
    if (volume.state().getPendingDelete()) {
      return Optional.of("is being removed");
    }
    if (!volume.state().hasInfo()) {
      return Optional.of("is being created");
    }
    if (volume.spec().getAvailability() != VolumeAvailability.ACTIVE) {
      return Optional.of(
          volume.spec().getAvailability() == VolumeAvailability.PAUSE ? "is paused" : "is drained");
    }
    boolean readOnly =
        volume.spec().getAccessMode().getSharing() == VolumeAccessMode.Sharing.READ_ONLY;
    return Optional.of("allows only read-only mounts")
        .filter(_ -> readOnly && !mount.getReadonly());
  }

  /**
   * Returns why the volume's other tasks keep this task from using it on the node. Tasks on a lost
   * or drained node do not tie the volume to that node, because they are leaving it.
   */
  private Optional<String> inUse(ClusterVolume volume, Task task, Mount mount, Node node) {
    int others = 0;
    for (Use use : volume.state().getUsesList()) {
      Task other = ClusterVolumes.wantedTask(state, use).orElse(null);
      if (other == null || ClusterVolumes.isSameReplica(other, task)) {
        continue;
      }
      if (volume.excludes(use.getWrites(), !mount.getReadonly())) {
        return Optional.of(
            WireMarker.VOLUME_USED_BY_SERVICE.text() + " " + other.template().service().getName());
      }
      if (volume.isSingleNode()
          && !other.node().equals(node.id())
          && !ClusterVolumes.isLost(state, use.getNodeId())
          && !ClusterVolumes.isBeingDrained(state, other)) {
        return Optional.of("is in use on node " + state.nodeName(other.node()));
      }
      others++;
    }
    return others < TASKS_MAX
        ? Optional.empty()
        : Optional.of("has reached the limit of %d tasks".formatted(TASKS_MAX));
  }

  private Optional<String> unreachable(
      ClusterVolume volume, Node node, Collection<ClusterVolume> chosen) {
    NodeCSIInfo driver = ClusterVolumes.driverOn(node, volume.spec()).orElse(null);
    if (driver == null) {
      return Optional.of(
          "needs a node with the Swarm daemon and plugin " + volume.spec().getDriver().getName());
    }
    if (!ClusterVolumes.isInTopology(driver, volume)) {
      return Optional.of("needs a node in its topology");
    }
    if (volume
        .attachment(node.id().value())
        .filter(old -> old.getPhase() == Attachment.Phase.LEAVING && !old.getError().isEmpty())
        .isPresent()) {
      return Optional.of("has an earlier attachment that cannot be removed on node " + node.name());
    }
    long limit = driver.getMaxVolumesPerNode();
    return limit > 0 && othersOn(node, volume, chosen) >= limit
        ? Optional.of("needs a node that is below the driver's limit of volumes")
        : Optional.empty();
  }

  private long othersOn(Node node, ClusterVolume volume, Collection<ClusterVolume> chosen) {
    String id = node.id().value();
    String driver = ClusterVolumes.driverName(volume.spec());
    return state.table(StoredKinds.CLUSTER_VOLUMES).stream()
        .filter(other -> !other.name().equals(volume.name()))
        .filter(other ->
            chosen.contains(other)
                || other.attachment(id).filter(one -> !one.getDetached()).isPresent()
                || other.state().getUsesList().stream().anyMatch(use -> use.getNodeId().equals(id)))
        .filter(other -> ClusterVolumes.driverName(other.spec()).equals(driver))
        .count();
  }
}
