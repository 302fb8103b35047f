package dev.swarm.core.data.volume;

import dev.swarm.core.data.volume.HostPathLimits.Kind;
import dev.swarm.core.data.volume.HostPathLimits.Limit;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.ProjectDirectory;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the nodes of the host paths of a Compose project's service. A host path cannot be moved, so
 * only new constraints release a service from its node. No drain, timeout or node removal does.
 * {@link PathHomes} gives the limits of other services.
 */
public final class HostPathRule {
  private final Snapshot snapshot;
  private final Service service;
  private final HostPaths paths;

  public HostPathRule(Snapshot snapshot, Service service) {
    this.snapshot = snapshot;
    this.service = service;
    paths = HostPaths.of(snapshot, service);
  }

  /** Returns the mounts that the rule applies to. */
  public List<HostPathMount> mounts() {
    return mounts(service.spec().getTask());
  }

  private List<HostPathMount> mounts(TaskSpec task) {
    List<HostPathMount> all = HostPathMount.of(service.spec(), task);
    return all.isEmpty()
        ? List.of()
        : all.stream().filter(mount -> !isSpecial(paths.get(mount.path()))).toList();
  }

  /**
   * Whether the path is a socket or a device. Once a service has used the path on a node, only that
   * node's report counts.
   */
  public static boolean isSpecial(HostPathState state) {
    List<NodeId> special = HostPaths.nodesWith(state, HostPathContent.PATH_SPECIAL);
    return state.getUsesCount() > 0
        ? special.contains(new NodeId(state.getUses(0).getNodeId()))
        : !special.isEmpty() && HostPaths.nodesWith(state, HostPathContent.PATH_DATA).isEmpty();
  }

  /**
   * Returns the nodes that the service's host paths allow, before {@link #forReplica} narrows them.
   */
  public HostPathLimits limits() {
    return limits(service.spec().getTask());
  }

  /** Like {@link #limits()}, for tasks that may have an earlier spec. */
  public HostPathLimits limits(TaskSpec task) {
    if (PathHomes.appliesTo(snapshot, service)) {
      return new PathHomes(snapshot, service).limits(task);
    }
    List<HostPathMount> mounts = mounts(task);
    if (mounts.isEmpty()
        && !service.spec().getAnnotations().containsLabels(ProjectLabels.ON_NODE)) {
      return HostPathLimits.NONE;
    }
    List<Limit> limits = mounts.stream().map(this::limit).toList();
    return new HostPathLimits(
        limits.stream().anyMatch(limit -> limit.mount().writes())
            ? limits
            : Stream.concat(limits.stream(), machineLimit().stream()).toList());
  }

  /**
   * Keeps a service that uses its machine's network or devices on the node that has the project's
   * directory. The limit is expressed as a read-only mount of that directory.
   */
  private Optional<Limit> machineLimit() {
    Annotations annotations = service.spec().getAnnotations();
    if (!annotations.containsLabels(ProjectLabels.ON_NODE)) {
      return Optional.empty();
    }
    HostPathMount directory =
        new HostPathMount(annotations.getLabelsOrThrow(ProjectLabels.ON_NODE), false, false);
    return declaredNode(snapshot, service)
        .map(Node::id)
        .filter(this::admits)
        .map(node -> new Limit(directory, Kind.ON, List.of(node)));
  }

  /**
   * Narrows the service's limits for one replica. If the replicas have written a path on several
   * nodes, as an earlier version allowed, each replica stays on the node on which it last ran.
   */
  public HostPathLimits forReplica(HostPathLimits shared, Slot slot) {
    return new HostPathLimits(
        shared.limits().stream().map(limit -> forReplica(limit, slot)).toList());
  }

  private Limit forReplica(Limit limit, Slot slot) {
    if (limit.homes().size() < 2 || paths.uses(limit.mount()).isEmpty()) {
      return limit;
    }
    List<NodeId> last =
        Stream.of(slot, new Slot.Replica(1)).flatMap(one -> lastNode(one).stream()).toList();
    for (NodeId node : last) {
      if (limit.allows(node)) {
        return new Limit(limit.mount(), Kind.ON, List.of(node));
      }
    }
    // A reader that ran apart from all writers has no data to lose, so any writer's node will do.
    boolean joinsAnyWriter =
        !limit.mount().writes()
            && !last.isEmpty()
            && paths.uses(limit.mount()).stream().anyMatch(HostPathUse::getConverted);
    return joinsAnyWriter
        ? new Limit(limit.mount(), Kind.ON, List.of(limit.nodes().getFirst()))
        : limit;
  }

  /** Returns the node on which a replica last ran. */
  public Optional<NodeId> lastNode(Slot slot) {
    Optional<NodeId> recorded = VolumeNodes.ofHostPaths(snapshot, service.id(), slot);
    if (recorded.isPresent()) {
      return recorded;
    }
    for (Task task : snapshot.tasksIn(service.id(), slot).reversed()) {
      if (task.attempt().hasRun()) {
        return Optional.of(task.node());
      }
    }
    return Optional.empty();
  }

  /** Returns the nodes that one mount allows. */
  public Limit limit(HostPathMount mount) {
    List<NodeId> homes = homes(mount);
    return homes.isEmpty() ? withoutData(mount) : new Limit(mount, Kind.ON, homes);
  }

  /** Returns the nodes on which the path belongs. The first evidence that names a node decides. */
  private List<NodeId> homes(HostPathMount mount) {
    List<NodeId> recorded = recorded(mount);
    if (!recorded.isEmpty()) {
      return recorded;
    }
    List<NodeId> starting = admitted(starting(mount));
    if (!starting.isEmpty()) {
      return starting;
    }
    List<NodeId> declared = admitted(declared(mount));
    if (!declared.isEmpty()) {
      return declared;
    }
    if (mount.writes()) {
      List<NodeId> withData = suitingGroup(admitted(withData(mount)));
      if (!withData.isEmpty()) {
        return withData;
      }
      List<NodeId> withDataAround = suitingGroup(admitted(withDataAround(mount)));
      if (!withDataAround.isEmpty()) {
        return withDataAround;
      }
    }
    return ofOtherProjects(mount);
  }

  /** Returns the nodes on which this service has written the path. */
  public List<NodeId> writtenOn(HostPathMount mount) {
    return nodes(paths.uses(mount).stream().filter(this::isOwn));
  }

  /** Returns the nodes with the project's data in the path, whatever the constraints. */
  public List<NodeId> dataNodes(HostPathMount mount) {
    return Stream.of(
            nodes(paths.uses(mount).stream()),
            starting(mount),
            declared(mount),
            mount.writes() ? withData(mount) : List.<NodeId>of())
        .filter(nodes -> !nodes.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /**
   * Returns the nodes on which the project is recorded to have used the path. A use counts if it
   * had this service's constraints, or if this service may run on its node. This service's own uses
   * take precedence, then those of an existing service with equal constraints, then those on
   * existing nodes. The second rule gives a job of {@code compose run} the node of its service.
   */
  private List<NodeId> recorded(HostPathMount mount) {
    List<String> constraints = HostPaths.constraints(service.spec());
    Predicate<HostPathUse> alike = use -> use.getConstraintsList().equals(constraints);
    List<HostPathUse> binding =
        paths.uses(mount).stream()
            .filter(alike.or(use -> admits(new NodeId(use.getNodeId()))))
            .toList();
    return Stream.<Predicate<HostPathUse>>of(
            this::isOwn,
            alike.and(use -> snapshot.serviceNamed(use.getService()).isPresent()),
            use -> snapshot.nodes().contains(new NodeId(use.getNodeId())))
        .map(rank -> nodes(binding.stream().filter(rank)))
        .filter(nodes -> !nodes.isEmpty())
        .findFirst()
        .orElseGet(() -> nodes(binding.stream()));
  }

  private boolean isOwn(HostPathUse use) {
    return use.getService().equals(service.name());
  }

  /**
   * Returns the node of an assigned task that writes the path. Such a task counts because it may
   * write before its node reports the use.
   */
  private List<NodeId> starting(HostPathMount mount) {
    return paths
        .services(snapshot.services())
        .flatMap(other ->
            assignedTasks(snapshot, other)
                .filter(task -> writes(other, task.template().spec(), mount)))
        .sorted(
            Comparator.comparing((Task task) -> !admits(task.node()))
                .thenComparing(task -> !task.serviceId().equals(service.id())))
        .map(Task::node)
        .limit(1)
        .toList();
  }

  static Stream<Task> assignedTasks(Snapshot snapshot, Service service) {
    return snapshot.tasksOf(service.id()).slots().keys().stream()
        .sorted()
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
        .filter(task -> task.occupiesNode() && task.isRunnable());
  }

  private static boolean writes(Service service, TaskSpec task, HostPathMount mount) {
    return HostPathMount.of(service.spec(), task).stream()
        .anyMatch(other -> other.writes() && other.overlaps(mount.path()));
  }

  /**
   * Returns the node that {@link ProjectLabels#NODE} names, in this service or else in another
   * service that writes the path.
   */
  private List<NodeId> declared(HostPathMount mount) {
    Stream<Service> writers =
        paths
            .services(snapshot.services())
            .filter(other -> writes(other, other.spec().getTask(), mount));
    return Stream.concat(Stream.of(service), writers)
        .flatMap(one -> declaredNode(snapshot, one).stream())
        .map(Node::id)
        .filter(node -> !paths.get(mount.path()).getStaleNodesList().contains(node.value()))
        .limit(1)
        .toList();
  }

  /**
   * Returns the node that the service's label {@link ProjectLabels#NODE} names. If a restore has
   * moved the project's directory away from that node, returns the directory's new node.
   */
  static Optional<Node> declaredNode(Snapshot snapshot, Service service) {
    Annotations annotations = service.spec().getAnnotations();
    String labelled = annotations.getLabelsMap().get(ProjectLabels.NODE);
    if (labelled == null) {
      return Optional.empty();
    }
    Optional<ProjectDirectory> directory =
        snapshot
            .table(StoredKinds.PROJECTS)
            .find(StackLabel.of(annotations))
            .map(project -> project.state().getDirectory());
    boolean hasMoved =
        directory.isPresent() && directory.get().getFormerNodeIdsList().contains(labelled);
    return snapshot.nodes().find(new NodeId(hasMoved ? directory.get().getNodeId() : labelled));
  }

  private List<NodeId> withData(HostPathMount mount) {
    return HostPaths.nodesWith(paths.get(mount.path()), HostPathContent.PATH_DATA).stream()
        .filter(snapshot.nodes()::contains)
        .toList();
  }

  /**
   * Returns the nodes with data in a writable path of the project that contains this path, or lies
   * inside it. For example, a new /srv/app/cache belongs on the node with data in /srv/app.
   */
  private List<NodeId> withDataAround(HostPathMount mount) {
    return paths
        .services(snapshot.services())
        .flatMap(other -> HostPathMount.of(other.spec()).stream())
        .filter(other -> other.writes() && other.overlaps(mount.path()))
        .flatMap(other -> withData(other).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Narrows the nodes to those that also suit all services that must run with this one, if there
   * are any such nodes.
   */
  private List<NodeId> suitingGroup(List<NodeId> nodes) {
    List<String> suitable = HostPathGroups.find(snapshot, service).getNodeIdsList();
    List<NodeId> both = nodes.stream().filter(node -> suitable.contains(node.value())).toList();
    return both.isEmpty() ? nodes : both;
  }

  /**
   * Returns the node on which other projects use an overlapping path, if there is exactly one and
   * it is allowed. A project can read another project's directory, or write one that is still
   * empty.
   */
  private List<NodeId> ofOtherProjects(HostPathMount mount) {
    List<NodeId> nodes =
        admitted(
            nodes(
                OverlappingPaths.of(paths.table(), mount)
                    .filter(state -> mount.writes() || mount.isInside(state.getPath()))
                    .flatMap(state -> state.getUsesList().stream())
                    .filter(use -> snapshot.serviceNamed(use.getService()).isPresent())));
    return nodes.size() == 1 && withoutData(mount).allows(nodes.getFirst()) ? nodes : List.of();
  }

  private Limit withoutData(HostPathMount mount) {
    HostPathState state = paths.get(mount.path());
    // A drain of a Down node is the operator's request not to wait for it.
    List<NodeId> candidates =
        admitted(
            snapshot.nodes().stream()
                .filter(node -> node.supportsRuntime(TaskPolicy.CONTAINER))
                .filter(node -> !node.hostname().isEmpty() && !(node.isDown() && node.isDrained()))
                .map(Node::id)
                .sorted()
                .toList());
    List<NodeId> unanswered =
        candidates.stream().filter(node -> !state.containsContents(node.value())).toList();
    if (candidates.size() > 1
        && (mount.writes() ? !unanswered.isEmpty() : unanswered.equals(candidates))) {
      return new Limit(mount, Kind.UNANSWERED, unanswered);
    }
    List<NodeId> lacking =
        mount.writes() || mount.creates()
            ? List.of()
            : HostPaths.nodesWith(state, HostPathContent.PATH_MISSING);
    return !candidates.isEmpty() && Set.copyOf(lacking).containsAll(candidates)
        ? new Limit(mount, Kind.NOWHERE, candidates)
        : new Limit(mount, Kind.NOT_ON, lacking);
  }

  /**
   * Whether the task reads a path on its own node, although the project has since begun to write
   * that path on another node. The task must then move to the writer's node.
   */
  boolean missesWriter(Task task) {
    return !service.mode().isJob()
        && mounts(task.template().spec()).stream()
            .filter(mount -> !mount.writes())
            .anyMatch(mount -> missesWriter(task, mount));
  }

  private boolean missesWriter(Task task, HostPathMount mount) {
    List<NodeId> homes = admitted(recorded(mount));
    return homes.size() == 1
        && !homes.contains(task.node())
        && paths.uses(mount).stream().noneMatch(HostPathUse::getConverted);
  }

  private List<NodeId> admitted(List<NodeId> nodes) {
    return nodes.stream().filter(this::admits).toList();
  }

  private boolean admits(NodeId id) {
    return snapshot.nodes().find(id).filter(node -> VolumeUsers.admits(service, node)).isPresent();
  }

  private static List<NodeId> nodes(Stream<HostPathUse> uses) {
    return uses.map(use -> new NodeId(use.getNodeId())).distinct().sorted().toList();
  }
}
