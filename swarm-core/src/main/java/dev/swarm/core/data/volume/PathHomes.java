package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.HostPathLimits.Kind;
import dev.swarm.core.data.volume.HostPathLimits.Limit;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.PathHomeState;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a single replica outside a project on the node with the host paths that it has written. A
 * path on a shared file system only limits it to the nodes that have that file system. {@link
 * PathHomeController} writes the records.
 */
public record PathHomes(Snapshot snapshot, Service service) {
  private static final TableIndex<PathHome, NodeId> BY_NODE = TableIndex.by(PathHome::node);

  /** Whether the service is one for which the leader keeps a record. */
  static boolean isRecorded(Snapshot snapshot, Service service) {
    return snapshot.has(ClusterFeature.DATA_SAFETY)
        && !ProjectLabels.isProject(service.spec().getAnnotations())
        && SoleWriters.isSingleReplica(service);
  }

  /**
   * Whether the service must stay on the node with its paths. A service that sets a finite {@code
   * --reschedule-after} need not.
   */
  public static boolean appliesTo(Snapshot snapshot, Service service) {
    return isRecorded(snapshot, service)
        && RescheduleDelay.configured(service.spec().getAnnotations())
            .flatMap(RescheduleDelay::limit)
            .isEmpty();
  }

  public static Stream<PathHome> on(Snapshot snapshot, NodeId node) {
    return snapshot
        .table(StoredKinds.PATH_HOMES)
        .in(BY_NODE, node)
        .sorted(Comparator.comparing(PathHome::id));
  }

  public static boolean hasPath(PathHome home, String path) {
    return home.state().getLocalPathsList().contains(path)
        || home.state().getSharedPathsList().contains(path);
  }

  public static Change put(PathHomeState.Builder state) {
    return new Change.Put<>(StoredKinds.PATH_HOMES, new PathHome(Meta.NONE, state.build()));
  }

  /** Lets the service start on any node, if its own is removed or excluded. */
  public static Change release(PathHome home) {
    return put(home.state().toBuilder().setReleased(true).clearCopyNodeIds());
  }

  /** Returns the changes by which the operator gives up a path whose node was removed. */
  public static List<Change> giveUp(Snapshot snapshot, String path) {
    return snapshot.table(StoredKinds.PATH_HOMES).stream()
        .filter(home ->
            home.state().getLocalPathsList().contains(path)
                && !snapshot.nodes().contains(home.node()))
        .filter(home -> !home.state().getReleased())
        .sorted(Comparator.comparing(PathHome::id))
        .map(PathHomes::release)
        .toList();
  }

  public Optional<PathHome> find() {
    return isRecorded(snapshot, service)
        ? snapshot.table(StoredKinds.PATH_HOMES).find(service.name())
        : Optional.empty();
  }

  /**
   * Lets a service that was renamed in its stack keep its data. Returns the change that ties it to
   * the node on which a removed service of the stack wrote its paths, if there is exactly one such
   * node.
   */
  public Optional<Change> takeOverFromRenamed() {
    String stack = StackLabel.of(service.spec().getAnnotations());
    if (stack.isEmpty() || !isRecorded(snapshot, service)) {
      return Optional.empty();
    }
    List<PathHome> removed =
        snapshot.table(StoredKinds.PATH_HOMES).stream()
            .filter(home ->
                home.state().getStack().equals(stack) && snapshot.serviceNamed(home.id()).isEmpty())
            .filter(home -> !localPaths(home, service.spec().getTask()).isEmpty())
            .sorted(Comparator.comparing(PathHome::id))
            .toList();
    if (removed.stream().map(PathHome::node).distinct().count() != 1) {
      return Optional.empty();
    }
    PathHome former = removed.getFirst();
    return snapshot
        .nodes()
        .find(former.node())
        .filter(node -> VolumeUsers.admits(service, node))
        .map(node -> put(former.state().toBuilder().setService(service.name())));
  }

  Slot slot() {
    return snapshot.tasksOf(service.id()).runnable().keys().stream()
        .sorted()
        .findFirst()
        .orElse(new Slot.Replica(1));
  }

  /**
   * Whether the recorded node is Down or removed, and a restore has moved the paths to another node
   * that the service's constraints allow. The record keeps naming the lost node until the service
   * is stored with such constraints.
   */
  public boolean isRestoredWithinReach(PathHome home) {
    return snapshot.nodes().find(home.node()).map(Node::isDown).orElse(true)
        && VolumeNodes.ofHostPaths(snapshot, service.id(), slot())
            .flatMap(snapshot.nodes()::find)
            .filter(node -> !node.id().equals(home.node()) && VolumeUsers.admits(service, node))
            .isPresent();
  }

  /** Returns the task's written paths whose data is on the recorded node's own disks. */
  public List<String> localPaths(PathHome home, TaskSpec task) {
    return written(task, home.state().getLocalPathsList()).map(HostPathMount::path).toList();
  }

  private Stream<HostPathMount> written(TaskSpec task, List<String> recorded) {
    return HostData.writtenPaths(task).stream()
        .map(path -> new HostPathMount(path, true, false))
        .filter(mount ->
            recorded.stream().anyMatch(mount::overlaps) && !mount.isSharedBy(service.spec()));
  }

  /** Whether the service's next task must run on the node. */
  public boolean keepsOn(NodeId node) {
    return limits(service.spec().getTask()).home().filter(home -> home.allows(node)).isPresent();
  }

  /**
   * Whether the node has data in the service's local paths, and no drain has given up that data. A
   * service with a finite {@code --reschedule-after} waits that long for such a node.
   */
  public boolean waitsBrieflyFor(Node node) {
    return !node.isDrainedWithoutData()
        && find()
            .filter(home ->
                home.node().equals(node.id())
                    && !localPaths(home, service.spec().getTask()).isEmpty())
            .isPresent();
  }

  /**
   * Returns the nodes that a task's paths allow. The task may have an earlier spec of the service.
   */
  public HostPathLimits limits(TaskSpec task) {
    PathHome home = task.getContainer().getMountsCount() == 0 ? null : find().orElse(null);
    if (home == null || !appliesTo(snapshot, service)) {
      return HostPathLimits.NONE;
    }
    Node node = snapshot.nodes().get(home.node());
    if (node != null && node.isDrainedWithoutData() && !service.isSystem()) {
      return HostPathLimits.NONE;
    }
    boolean leaves =
        home.state().getReleased() && (node == null || !VolumeUsers.admits(service, node));
    List<NodeId> nodes =
        leaves
            ? home.state().getCopyNodeIdsList().stream().map(NodeId::new).toList()
            : List.of(home.node());
    List<Limit> limits = new ArrayList<>();
    if (!nodes.isEmpty()) {
      written(task, home.state().getLocalPathsList())
          .forEach(mount -> limits.add(new Limit(mount, Kind.ON, nodes, false)));
    }
    if (!leaves) {
      written(task, home.state().getSharedPathsList())
          .forEach(mount ->
              limits.add(new Limit(mount, Kind.NOT_ON, withoutSharedMount(mount.path()), false)));
    }
    return new HostPathLimits(limits);
  }

  private List<NodeId> withoutSharedMount(String path) {
    return snapshot.nodes().stream()
        .filter(node -> !HostData.isOnSharedMount(node.description(), path))
        .map(Node::id)
        .sorted()
        .toList();
  }
}
