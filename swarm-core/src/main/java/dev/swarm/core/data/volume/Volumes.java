package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeIndex;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Looks up the recorded copies of named volumes. A copy may be on a node that was removed. */
public final class Volumes {
  private static final TableIndex<NodeVolume, Boolean> DEPARTING =
      TableIndex.where(copy -> copy.departures().containsValue(NodeVolume.Departure.WITH_DATA));

  private Volumes() {}

  /** Returns all copies, sorted by name and then by node name. */
  public static List<NodeVolume> all(Snapshot snapshot) {
    return snapshot.table(StoredKinds.VOLUMES).stream()
        .sorted(
            Comparator.comparing(NodeVolume::name)
                .thenComparing(copy -> snapshot.nodeName(copy.node()))
                .thenComparing(NodeVolume::node))
        .toList();
  }

  public static List<NodeVolume> named(Snapshot snapshot, String name) {
    return VolumeIndex.members(
        snapshot.volumeIndex().byName(), name, snapshot.table(StoredKinds.VOLUMES));
  }

  public static List<NodeVolume> on(Snapshot snapshot, NodeId node) {
    return VolumeIndex.members(
        snapshot.volumeIndex().byNode(), node, snapshot.table(StoredKinds.VOLUMES));
  }

  public static Optional<NodeVolume> find(Snapshot snapshot, String name, NodeId node) {
    return snapshot.table(StoredKinds.VOLUMES).find(NodeVolume.id(name, node));
  }

  /**
   * Returns the copies that new tasks may join: the written ones, else the imported, else the
   * found. Among found copies, the one on the node that a project was adopted on comes first.
   */
  public static List<NodeVolume> withData(Snapshot snapshot, String name) {
    List<NodeVolume> copies = named(snapshot, name);
    return Stream.<Predicate<NodeVolume>>of(
            copy -> copy.isLatest() && !copy.services().isEmpty(),
            NodeVolume::isLatest,
            copy -> isDeclared(snapshot, copy),
            copy -> copy.state() == NodeVolume.State.FOUND)
        .map(rank -> copies.stream().filter(rank).toList())
        .filter(best -> !best.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Whether this is a found copy on the node that one of its services names in its label. */
  static boolean isDeclared(Snapshot snapshot, NodeVolume copy) {
    return copy.state() == NodeVolume.State.FOUND
        && users(snapshot, copy.name()).stream()
            .flatMap(user -> HostPathRule.declaredNode(snapshot, user.service()).stream())
            .anyMatch(node -> node.id().equals(copy.node()));
  }

  public static List<VolumeUsers.User> users(Snapshot snapshot, String name) {
    return VolumeUsers.of(snapshot.services()).named(name);
  }

  /**
   * Whether the specs ask for one copy. Constraints or earlier specs may still have made several.
   */
  public static boolean isSingle(Snapshot snapshot, String name) {
    return VolumeUsers.of(snapshot.services()).isSingle(name);
  }

  /** Returns why the volume's users do not all see the same data. */
  public static Optional<String> whyPerNode(Snapshot snapshot, String name) {
    List<NodeVolume> data = withData(snapshot, name);
    Optional<String> byUsers = VolumeUsers.of(snapshot.services()).whyPerNode(name);
    if (byUsers.isPresent() || data.size() <= 1) {
      return byUsers;
    }
    return Optional.of("it has data on " + data.size() + " nodes");
  }

  /** Returns the kind of a volume that a service mounts. */
  public static Optional<VolumeKind> kind(Snapshot snapshot, String name) {
    List<VolumeUsers.User> users = users(snapshot, name);
    boolean apart =
        users.size() > 1
            && withData(snapshot, name).stream()
                .anyMatch(copy ->
                    users.stream()
                        .anyMatch(user ->
                            copy.departs(
                                user.service().name(), NodeVolume.Departure.WITHOUT_DATA)));
    return users.isEmpty()
        ? Optional.empty()
        : Optional.of(
            apart || whyPerNode(snapshot, name).isPresent()
                ? VolumeKind.PER_NODE
                : VolumeKind.SINGLE);
  }

  /** Whether tasks wait if the copy disappears. Otherwise they get a new one, as in Docker. */
  public static boolean isGuarded(Snapshot snapshot, NodeVolume copy) {
    return !users(snapshot, copy.name()).isEmpty() && isSingle(snapshot, copy.name());
  }

  /** Returns the moves and exports of a copy, sorted by ID. */
  public static Stream<VolumeOperation> operations(Snapshot snapshot, String name, NodeId node) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .filter(one -> one.source().equals(node) && one.volumes().contains(name))
        .sorted(Comparator.comparing(VolumeOperation::id));
  }

  /** Returns a copy that must move before the service's update is complete. */
  public static Optional<NodeVolume> awaitedBy(Snapshot snapshot, Service service) {
    return !Storage.mountsLocal(service.template().spec())
        ? Optional.empty()
        : askedToMove(snapshot)
            .filter(copy -> copy.departs(service.name(), NodeVolume.Departure.WITH_DATA))
            .min(Comparator.comparing(copy -> copy.id()));
  }

  /** Returns the copies for whose move an update or a deploy waits, in unspecified order. */
  public static Stream<NodeVolume> askedToMove(Snapshot snapshot) {
    return snapshot
        .table(StoredKinds.VOLUMES)
        .in(DEPARTING, true)
        .filter(copy -> isAskedToMove(snapshot, copy));
  }

  /** Whether an update or a deploy waits for the copy to be moved. */
  public static boolean isAskedToMove(Snapshot snapshot, NodeVolume copy) {
    return copy.state() != NodeVolume.State.LEFT_BEHIND
        && copy.departures().containsValue(NodeVolume.Departure.WITH_DATA)
        && users(snapshot, copy.name()).stream()
            .anyMatch(user -> copy.departs(user.service().name(), NodeVolume.Departure.WITH_DATA));
  }

  /** Returns the replicas whose latest data is in the copy. Global services have no such record. */
  public static List<VolumeWriter> writers(Snapshot snapshot, NodeVolume copy) {
    return VolumeIndex.members(
        snapshot.volumeIndex().writers(), copy.id(), snapshot.table(StoredKinds.VOLUME_WRITERS));
  }

  /** Returns the existing services that have written the copy and still mount its volume. */
  public static List<Service> services(Snapshot snapshot, NodeVolume copy) {
    return copy.services().stream()
        .flatMap(name -> snapshot.serviceNamed(name).stream())
        .filter(service -> VolumeNames.mayWrite(service, copy.name()))
        .toList();
  }

  /**
   * Returns the node's tasks that mount the volume or host path, even read-only, and have not
   * ended.
   */
  public static List<Task> tasksUsing(Snapshot snapshot, String name, NodeId id) {
    Node node = snapshot.nodes().get(id);
    return snapshot
        .tasksOnInOrder(id)
        .filter(Task::occupiesNode)
        .filter(task ->
            switch (TaskData.named(name)) {
              case TaskData.HostPath(String path) -> HostData.uses(task.template().spec(), path);
              case TaskData.Volume(String volume) ->
                  VolumeNames.mounted(task.template(), task.slot(), node).contains(volume);
            })
        .toList();
  }

  /** Returns the tasks that may write the copy and have not ended. */
  public static Stream<Task> writing(Snapshot snapshot, NodeVolume copy) {
    Node node = snapshot.nodes().get(copy.node());
    return tasksUsing(snapshot, copy.name(), copy.node()).stream()
        .filter(task ->
            VolumeNames.written(task.template()).stream()
                .map(mount -> VolumeNames.of(mount, task.template(), task.slot(), node))
                .anyMatch(copy.name()::equals));
  }

  /** Whether a writer runs on the copy, and its node confirms that. */
  public static boolean isBeingWritten(Snapshot snapshot, NodeVolume copy) {
    return snapshot.nodes().find(copy.node()).filter(Node::isReady).isPresent()
        && writing(snapshot, copy).anyMatch(task -> task.state() == TaskState.RUNNING);
  }

  /** Whether a service mounts the copy's volume. */
  public static boolean isMounted(Snapshot snapshot, NodeVolume copy) {
    return VolumeUsers.of(snapshot.services()).anyNamed(copy.name())
        || !services(snapshot, copy).isEmpty();
  }

  /** Whether the node has a recorded copy, or a task that is about to make one. */
  public static boolean hasData(Snapshot snapshot, NodeId node) {
    return !on(snapshot, node).isEmpty()
        || snapshot
            .tasksOnInOrder(node)
            .anyMatch(task -> Storage.mountsLocal(task.template().spec()));
  }

  /**
   * Whether no task may use the copy, because of a move's last pass, an export, a backup or a
   * restore.
   */
  public static boolean isFrozen(Snapshot snapshot, String name, NodeId node) {
    return operations(snapshot, name, node).anyMatch(one -> one.phase() == Phase.FROZEN);
  }

  /** Whether the node reports that the volume's data is not on the node's own disk. */
  public static boolean isShared(Snapshot snapshot, String name, NodeId id) {
    Node node = snapshot.nodes().get(id);
    if (node == null) {
      return false;
    }
    return Storage.isShared(node.description(), name)
        || (node.description().getEngine().getSharedMountsCount() > 0
            && users(snapshot, name).stream()
                .anyMatch(user -> SoleWriters.isBoundToSharedPath(snapshot, user.mount(), node)));
  }
}
