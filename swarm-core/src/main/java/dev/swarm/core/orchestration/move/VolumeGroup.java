package dev.swarm.core.orchestration.move;

import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.csi.ClusterVolumePlacement;
import dev.swarm.core.data.volume.ExternalVolumes;
import dev.swarm.core.data.volume.HostPathLimits;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.orchestration.move.VolumeTies.Replica;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Command;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Volumes on one node that must move together, because a replica, a sidecar or a {@code --with}
 * rule ties them.
 */
public final class VolumeGroup {
  static final Slot FIRST = new Slot.Replica(1);

  private final Snapshot snapshot;
  private final NodeId source;
  private final VolumeTies ties;
  private final SortedSet<String> volumes = new TreeSet<>();
  private final Set<Replica> replicas = new LinkedHashSet<>();

  public VolumeGroup(Snapshot snapshot, List<String> first, NodeId source) {
    this(new VolumeTies(snapshot, source), first);
  }

  private VolumeGroup(VolumeTies ties, List<String> first) {
    this.ties = ties;
    snapshot = ties.snapshot;
    source = ties.source;
    volumes.addAll(first);
    // Volumes bring in their replicas, and replicas their volumes, until the group stops growing.
    for (int known = -1; known < volumes.size() + replicas.size(); ) {
      known = volumes.size() + replicas.size();
      volumes.stream().flatMap(ties::writers).forEach(replicas::add);
      volumes.stream().flatMap(ties::users).forEach(replicas::add);
      List.copyOf(replicas).stream().flatMap(ties::tiedByRules).forEach(replicas::add);
      List.copyOf(replicas).stream().flatMap(ties::tiedAsSidecars).forEach(replicas::add);
      replicas.stream().flatMap(ties::neededBy).forEach(volumes::add);
    }
  }

  /**
   * Returns a function that finds the group of some volumes on {@code source}. For many groups this
   * is faster than the constructor, because it indexes the node only once.
   */
  public static Function<List<String>, VolumeGroup> finder(Snapshot snapshot, NodeId source) {
    VolumeTies ties = new VolumeTies(snapshot, source);
    return first -> new VolumeGroup(ties, first);
  }

  /** Returns the copies on the node's own disk that a replica has written or would join. */
  static List<NodeVolume> written(Snapshot snapshot, NodeId node) {
    return Volumes.on(snapshot, node).stream()
        .filter(copy ->
            !Volumes.writers(snapshot, copy).isEmpty()
                || joining(snapshot, copy.name(), node).findAny().isPresent())
        .filter(copy -> !Volumes.isShared(snapshot, copy.name(), node))
        .toList();
  }

  /**
   * Returns the mounts whose services must run on this node, because it has the only data of a
   * single volume. Empty for any other volume or node.
   */
  static Stream<VolumeUsers.User> joining(Snapshot snapshot, String name, NodeId node) {
    if (!Volumes.isSingle(snapshot, name)
        || !Volumes.withData(snapshot, name).stream()
            .map(NodeVolume::node)
            .toList()
            .equals(List.of(node))) {
      return Stream.empty();
    }
    VolumeRule rule = new VolumeRule(snapshot);
    return Volumes.users(snapshot, name).stream()
        .filter(user ->
            !user.service().mode().isGlobal()
                && !rule.isGivenUp(user.service(), new VolumeRule.Home(name, node, false)));
  }

  private boolean mounts(Replica replica, String name) {
    return ties.mountedBy(replica).contains(name);
  }

  public List<String> volumes() {
    return List.copyOf(volumes);
  }

  /** Returns the tasks that the replicas should be running, wherever those are. */
  Stream<Task> tasks() {
    return wanted().stream()
        .flatMap(replica -> snapshot.tasksIn(service(replica).id(), replica.slot()).stream())
        .filter(Task::isRunnable);
  }

  private List<Replica> wanted() {
    return mounting()
        .filter(replica -> willRun(service(replica), replica.slot()))
        .flatMap(replica -> Stream.of(firstOwner(replica), replica))
        .distinct()
        .toList();
  }

  /** Returns the replica whose placement decides this one's: itself, unless it is a sidecar. */
  private Replica firstOwner(Replica replica) {
    Replica first = replica;
    for (Service owner : Sidecars.owners(snapshot, service(replica).spec().getAnnotations())) {
      if (!owner.mode().isGlobal()) {
        first = new Replica(owner.name(), Sidecars.ownerSlot(snapshot, owner, first.slot()));
      }
    }
    return first;
  }

  /** Returns the replicas of existing services that mount a volume, even if they are stopped. */
  private Stream<Replica> mounting() {
    return replicas.stream()
        .filter(replica -> snapshot.serviceNamed(replica.service()).isPresent())
        .filter(replica -> volumes.stream().anyMatch(name -> mounts(replica, name)));
  }

  private boolean willRun(Service service, Slot slot) {
    if (slot.equals(FIRST) && (Schedule.of(service.spec()).isPresent() || movesWithData(service))) {
      return true;
    }
    return snapshot.tasksIn(service.id(), slot).stream()
        .anyMatch(task -> task.isRunnable() && task.state() != TaskState.COMPLETE);
  }

  private boolean movesWithData(Service service) {
    return volumes.stream()
        .flatMap(name -> Volumes.find(snapshot, name, source).stream())
        .anyMatch(copy -> copy.departs(service.name(), NodeVolume.Departure.WITH_DATA));
  }

  private Service service(Replica replica) {
    return snapshot.serviceNamed(replica.service()).orElseThrow();
  }

  /** Returns why the volumes cannot move to any node. */
  Optional<String> obstacle() {
    if (OrchestrationPause.of(snapshot).isPresent()) {
      return Optional.of("orchestration is paused; see 'swarm health'");
    }
    Optional<String> ofNode = MoveObstacles.ofNode(snapshot, source);
    if (ofNode.isPresent()) {
      return ofNode;
    }
    for (String name : volumes) {
      Optional<String> ofVolume = MoveObstacles.ofVolume(snapshot, name, source);
      if (ofVolume.isPresent()) {
        return ofVolume;
      }
    }
    return Optional.empty();
  }

  /** Returns why the volumes cannot move to {@code destination}. */
  Optional<String> obstacle(NodeId destination) {
    Optional<String> everywhere = obstacle();
    return everywhere.isPresent() ? everywhere : destinationObstacle(destination);
  }

  public static boolean canRestore(Node node) {
    return node.runsDaemon() && node.runsSupportedDaemon() && !node.lacksItsEngine();
  }

  /**
   * Returns another node to which the volumes can be restored, as when their own node is lost: one
   * that can run their tasks, or else any active one.
   */
  public Optional<NodeId> refuge(Instant now) {
    List<Node> usable =
        candidates(now).stream()
            .flatMap(id -> snapshot.nodes().find(id).stream())
            .filter(node -> node.isActive() && node.isReady() && canRestore(node))
            .sorted(
                Comparator.comparing(this::hasConflictingCopy).thenComparing(this::hasUniqueWrites))
            .toList();
    for (Node node : usable) {
      if (misfit(node).isEmpty()) {
        return Optional.of(node.id());
      }
    }
    return usable.stream().map(Node::id).findFirst();
  }

  /** Whether a restore on the node would move aside writes that no other copy has. */
  private boolean hasUniqueWrites(Node node) {
    return volumes.stream()
        .flatMap(name -> Volumes.find(snapshot, name, node.id()).stream())
        .anyMatch(copy -> UniqueWrites.mayBeIn(snapshot, copy));
  }

  /**
   * Whether the node has an unused copy that conflicts with another. A restore would refuse that
   * node.
   */
  private boolean hasConflictingCopy(Node node) {
    return volumes.stream().anyMatch(name -> VolumeConflict.isFoundOn(snapshot, name, node.id()));
  }

  private Optional<String> destinationObstacle(NodeId destination) {
    Optional<String> unfit = MoveObstacles.ofDestination(snapshot, volumes, source, destination);
    if (unfit.isPresent()) {
      return unfit;
    }
    Node node = snapshot.nodes().find(destination).orElseThrow();
    Optional<String> clusterVolume = clusterVolumeObstacle(node);
    if (clusterVolume.isPresent()) {
      return clusterVolume;
    }
    Optional<String> externalVolume = externalVolumeObstacle(node);
    if (externalVolume.isPresent()) {
      return externalVolume;
    }
    Optional<String> misfit = misfit(node);
    if (misfit.isPresent()) {
      return misfit;
    }
    return hostPathObstacle(node);
  }

  /**
   * Reports a service with a host path that must stay on the source. After the move, its data would
   * be on two nodes, and it could not start. This also covers stopped services, which {@link
   * #misfit} skips.
   */
  private Optional<String> hostPathObstacle(Node node) {
    for (Service service : mounting().map(this::service).toList()) {
      HostPathLimits paths = new HostPathRule(snapshot, service).limits(service.spec().getTask());
      for (HostPathLimits.Limit limit : paths.limits()) {
        if (limit.homes().contains(source) && !limit.allows(node.id())) {
          return Optional.of(
              "service %s also needs node %s".formatted(service.name(), limit.describe(snapshot)));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> externalVolumeObstacle(Node node) {
    return mounting()
        .flatMap(one ->
            new ExternalVolumes(snapshot, service(one))
                .missing(service(one).template(), one.slot(), node))
        .filter(name -> !volumes.contains(name))
        .findFirst()
        .map(name ->
            "its tasks need external volume %s, which node %s lacks; create it there first"
                .formatted(name, node.name()));
  }

  private Optional<String> clusterVolumeObstacle(Node node) {
    for (Task task : tasks().toList()) {
      if (!ClusterVolume.isMountedBy(task.template().spec())) {
        continue;
      }
      Optional<String> obstacle = new ClusterVolumePlacement(snapshot).obstacle(task, node);
      if (obstacle.isPresent()) {
        return Optional.of(
            "its tasks cannot run on node %s: %s".formatted(node.name(), obstacle.get()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns why the replicas do not all fit on the node. It places them on trial, one by one. A
   * refused replica is tried again after the others, because its placement rules may need one of
   * them.
   */
  public Optional<String> misfit(Node node) {
    Snapshot trial = snapshot;
    Deque<Replica> left = new ArrayDeque<>(wanted());
    for (int refused = 0; !left.isEmpty(); ) {
      Replica replica = left.removeFirst();
      Service service = service(replica);
      TaskPolicy policy = service.template().policy();
      TaskNetworks networks = TaskNetworks.of(trial, service.template(), new AddressBook(trial));
      Filters filters = new Filters(Needs.of(trial, service, policy, networks));
      Room room = new Room(node, trial.tasksOn(node.id()).load(), service.id());
      if (filters.admit(node) && filters.admit(room, replica.slot())) {
        TaskId id = new TaskId("trial-" + left.size());
        Change assign = new Change.AssignTask(id, node.id(), List.of(), room.take(policy));
        trial = apply(trial, List.of(create(id, replica), assign));
        refused = 0;
      } else if (refused++ < left.size()) {
        left.addLast(replica);
      } else {
        return Optional.of(
            "task %s.%s cannot run on node %s: %s"
                .formatted(
                    service.name(), replica.slot(), node.name(), filters.explain(List.of(node))));
      }
    }
    return Optional.empty();
  }

  private Change create(TaskId id, Replica replica) {
    return new Change.CreateTask(
        id, service(replica).id(), replica.slot(), NodeId.NONE, TaskState.RUNNING, false);
  }

  private static Snapshot apply(Snapshot before, List<Change> changes) {
    return before.apply(before.index() + 1, before.at(), changes).snapshot();
  }

  /**
   * Returns the other nodes: first those with the replicas' other volumes, then the scheduler's
   * choice, then the least loaded.
   */
  List<NodeId> candidates(Instant now) {
    Stream<NodeId> byLoad =
        snapshot.nodesByLoad().keys().stream()
            .sorted()
            .flatMap(load -> snapshot.nodesByLoad().find(load).stream())
            .flatMap(nodes -> nodes.keys().stream().sorted(Comparator.naturalOrder()));
    VolumeRule rule = new VolumeRule(snapshot);
    Stream<NodeId> withData =
        wanted().stream()
            .flatMap(one -> rule.homes(service(one), one.slot()).stream())
            .map(VolumeRule.Home::node);
    return Stream.of(
            withData, wanted().stream().limit(1).flatMap(one -> schedule(one, now)), byLoad)
        .flatMap(nodes -> nodes)
        .filter(node -> !node.equals(source))
        .distinct()
        .toList();
  }

  /** Returns the node that the replica would get if it had no data. */
  private Stream<NodeId> schedule(Replica replica, Instant now) {
    TaskId id = new TaskId("trial");
    List<Change> changes = new ArrayList<>(List.of(create(id, replica)));
    volumes.forEach(name -> changes.addAll(VolumeChanges.removed(snapshot, name, source)));
    Snapshot trial = apply(snapshot, changes);
    List<Task> task = trial.tasks().find(id).stream().toList();
    return Scheduler.dryRun(trial, service(replica), task, now).commands().stream()
        .flatMap(command ->
            command instanceof Command.Make(Change.AssignTask assign, Cause cause)
                ? Stream.of(assign.node())
                : Stream.empty());
  }
}
