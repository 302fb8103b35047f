package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a task's data is, and which copies the task must not use. See {@code
 * docs/design/task-data.md} for the invariants.
 */
public final class VolumeRule {
  private static final TableIndex<VolumeWriter, String> WRITERS_BY_SERVICE =
      TableIndex.by(VolumeWriter::service);

  /**
   * The node that has a task's data in one volume. The node may have been removed.
   *
   * @param inherited whether the node is only inferred, as for a copy that the replica takes over
   *     from another service. False for a copy that the replica has written or is about to write,
   *     and for the only copy of a single volume.
   */
  public record Home(String volume, NodeId node, boolean inherited) {
    /**
     * Returns the problem and the remedy for a removed node. The text follows "waiting for node".
     */
    public String describeRemoved(Snapshot snapshot) {
      return "%s, which has volume %s but was removed".formatted(snapshot.nodeName(node), volume)
          + VolumeRemedy.recoverRemoved(snapshot, volume);
    }
  }

  private final Snapshot snapshot;

  private final PerNodeHomes perNode;
  private final Map<String, List<NodeVolume>> copies = new HashMap<>();

  public VolumeRule(Snapshot snapshot) {
    this.snapshot = snapshot;
    perNode = new PerNodeHomes(snapshot);
  }

  /**
   * Returns why the task may not use a volume or a host path on the node, for the task's status.
   */
  public static Optional<String> hold(Snapshot snapshot, Task task, Node node) {
    Optional<String> blockedVolume = BlockedVolumes.of(snapshot, task, node);
    if (blockedVolume.isPresent()) {
      return blockedVolume;
    }
    return HeldPaths.waitReason(snapshot, task, node.id());
  }

  /** Whether a task must stop, because its copy is on hold or another copy is now its data. */
  public static boolean mustLeave(Snapshot snapshot, Task task, Node node) {
    if (!task.occupiesNode() || task.template().spec().getContainer().getMountsCount() == 0) {
      return false;
    }
    if (hold(snapshot, task, node).isPresent()) {
      return true;
    }
    boolean startsWithoutData = !task.attempt().hasRun() && !task.attempt().volumeLeftOn().isNone();
    if (!startsWithoutData && isRedirected(snapshot, task, node.id())) {
      return true;
    }
    if (new VolumeRule(snapshot).missedByReader(task).anyMatch(NodeVolume::gathers)) {
      return true;
    }
    Service service = snapshot.services().get(task.serviceId());
    return service != null
        && new HostPathRule(snapshot, service.at(task.slot())).missesWriter(task);
  }

  /** Whether data that the task writes has been moved or restored to another node. */
  private static boolean isRedirected(Snapshot snapshot, Task task, NodeId node) {
    return VolumeNames.written(task.template()).stream()
        .flatMap(mount -> writer(snapshot, task, mount).stream())
        .anyMatch(writer -> writer.redirected() && !writer.node().equals(node));
  }

  /**
   * Returns the data of the single volumes that a task only reads, if that data is on another node
   * on which the task could run.
   */
  Stream<NodeVolume> missedByReader(Task task) {
    Service service = snapshot.services().get(task.serviceId());
    if (service == null
        || (service.mode().isJob() && !task.isHeld())
        || !(task.slot() instanceof Slot.Replica)) {
      return Stream.empty();
    }
    return VolumeNames.local(task.template()).stream()
        .filter(mount -> mount.getReadonly() && writer(snapshot, task, mount).isEmpty())
        .map(mount -> VolumeNames.of(mount, task.template(), task.slot(), null))
        .flatMap(name -> onlyCopy(name).stream())
        .filter(copy -> !copy.node().equals(task.node()))
        .filter(copy -> canRun(service, copy.node()));
  }

  private boolean canRun(Service service, NodeId id) {
    Node node = snapshot.nodes().get(id);
    return node != null && node.isActive() && node.isReady() && VolumeUsers.admits(service, node);
  }

  /** Whether the task stays on its node until a drain or an update has moved data that it needs. */
  public boolean awaitsMove(Task task, Node node) {
    if (!(task.slot() instanceof Slot.Replica)) {
      return false;
    }
    String service = task.template().service().getName();
    for (Home home : homes(task)) {
      if (!home.node().equals(node.id()) || isShared(home)) {
        continue;
      }
      if (drainMoves(node, home.volume())) {
        return true;
      }
      NodeVolume copy = copy(home).orElse(null);
      if (copy != null && copy.departs(service, NodeVolume.Departure.WITH_DATA)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the node's drain takes the volume along. A drain that does not keep the node's volumes
   * takes only those that a service must not leave.
   */
  public boolean drainMoves(Node node, String volume) {
    Drain drain = node.drain().orElse(null);
    if (!node.isDrained() || drain == null || !drain.moveVolumes()) {
      return false;
    }
    return (drain.keepVolumes() || mustKeep(volume, node.id()))
        && !givesUpMove(drain, volume, node.id());
  }

  /**
   * Whether the volume's move has failed, and the drain stops the volume's tasks anyway. Their
   * replacements then wait for the node.
   */
  private boolean givesUpMove(Drain drain, String volume, NodeId node) {
    return snapshot.has(ClusterFeature.DATA_SAFETY)
        && (!drain.paced() || drain.stopUnplaceable())
        && Volumes.operations(snapshot, volume, node)
            .anyMatch(move -> move.phase() == VolumeOperation.Phase.FAILED);
  }

  /**
   * Whether a replica must not start elsewhere without this copy's data. Below feature level 12,
   * that applies only to a Compose project, or to a service that waits indefinitely for its node.
   */
  public boolean mustKeep(String volume, NodeId node) {
    return !Volumes.isShared(snapshot, volume, node)
        && Stream.concat(
                Volumes.users(snapshot, volume).stream().map(VolumeUsers.User::service),
                Volumes.find(snapshot, volume, node).stream()
                    .flatMap(copy -> Volumes.services(snapshot, copy).stream()))
            .filter(service -> !service.mode().isGlobal())
            .anyMatch(service ->
                snapshot.has(ClusterFeature.DATA_SAFETY)
                    || ProjectLabels.isProject(service.spec().getAnnotations())
                    || delay(snapshot, service, Storage.LOCAL).equals(RescheduleDelay.NEVER));
  }

  /**
   * Whether the service's tasks must run on the node with this data. They must, unless that node
   * was removed, or the operator has released them by a drain or by constraints.
   */
  public boolean binds(Service service, Home home) {
    Node node = snapshot.nodes().get(home.node());
    return node != null
        && (service.isSystem() || !drainLeaves(node, home.volume()))
        && !isGivenUp(service, home);
  }

  private boolean drainLeaves(Node node, String volume) {
    if (snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return node.isDrainedWithoutData();
    }
    return node.isDrained()
        && node.drain().filter(Drain::keepVolumes).isEmpty()
        && !drainMoves(node, volume);
  }

  /**
   * Whether the data has left with a removed node, and the service waits for a restore or the
   * operator.
   */
  public boolean isLost(Service service, Home home) {
    if (snapshot.nodes().contains(home.node())
        || home.inherited()
        || !snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return false;
    }
    boolean needed =
        copy(home)
            .filter(copy ->
                copy.isLatest() && !copy.departs(service.name(), NodeVolume.Departure.WITHOUT_DATA))
            .isPresent();
    // If one writer of a single volume starts elsewhere, all its writers follow. The service must
    // therefore also wait if another writer waits indefinitely.
    Stream<Service> others =
        Volumes.users(snapshot, home.volume()).stream()
            .filter(user -> user.writes() && Volumes.isSingle(snapshot, home.volume()))
            .map(VolumeUsers.User::service);
    return needed
        && Stream.concat(Stream.of(service), others)
            .anyMatch(one -> delay(snapshot, one, Storage.LOCAL).equals(RescheduleDelay.NEVER));
  }

  /** Returns data that the service's first replica would wait for, because its node was removed. */
  public Optional<Home> lost(Service service) {
    if (service.mode().isGlobal() || !Storage.mountsLocal(service.template().spec())) {
      return Optional.empty();
    }
    return homes(trialTask(service, new Slot.Replica(1))).stream()
        .filter(home -> isLost(service, home))
        .findFirst();
  }

  /**
   * Returns the running or last move of the task's data away from the node, unless it succeeded.
   */
  public Optional<VolumeOperation> unfinishedMove(Task task, NodeId node) {
    return homes(task).stream()
        .flatMap(home -> Volumes.operations(snapshot, home.volume(), node))
        .filter(move -> move.isTransferring() || move.isUnsuccessful())
        .findFirst();
  }

  /**
   * Whether the service's constraints exclude the data's node, and its tasks may start without the
   * data.
   */
  public boolean isGivenUp(Service service, Home home) {
    Node node = snapshot.nodes().get(home.node());
    if (node == null || VolumeUsers.admits(service, node)) {
      return false;
    }
    Optional<NodeVolume.Departure> decision =
        copy(home).map(copy -> copy.departures().get(service.name()));
    if (decision.isPresent()) {
      return decision.get() == NodeVolume.Departure.WITHOUT_DATA;
    }
    return !needsConsent(home);
  }

  /**
   * Whether a task needs the operator's consent to start without this data, after its constraints
   * have excluded the data's node.
   */
  public boolean needsConsent(Home home) {
    NodeVolume copy = copy(home).orElse(null);
    if (home.inherited() || isShared(home)) {
      return false;
    }
    if (copy == null) { // The first writer may have started before its node could report that.
      return snapshot.has(ClusterFeature.DATA_SAFETY);
    }
    return copy.isLatest();
  }

  /** Whether a replica of the service mounts the volume. */
  public boolean mounts(Service service, Home home) {
    return Volumes.users(snapshot, home.volume()).stream()
            .anyMatch(user -> user.service().id().equals(service.id()))
        || copy(home)
            .filter(copy ->
                Volumes.services(snapshot, copy).stream()
                    .anyMatch(writer -> writer.id().equals(service.id())))
            .isPresent();
  }

  private Optional<NodeVolume> copy(Home home) {
    return Volumes.find(snapshot, home.volume(), home.node());
  }

  /** Returns the nodes on which the change may have begun or ended a hold, or a wait for a move. */
  public static List<NodeId> changedHolds(Snapshot now, Delta delta) {
    if (delta.objects().isEmpty()) {
      return List.of();
    }
    return Stream.of(
            delta.of(StoredKinds.VOLUME_OPERATIONS).stream()
                .map(changed -> changed.latest().source()),
            HeldPaths.changedNodes(delta),
            VolumeEvents.nodesOfChangedCopies(now, delta),
            UnfinishedInstalls.changedNodes(delta))
        .flatMap(nodes -> nodes)
        .distinct()
        .toList();
  }

  /** Returns how long the task waits for the node with its data. */
  public static RescheduleDelay delay(Snapshot snapshot, Service service, Storage storage) {
    return RescheduleDelay.of(
        latestAnnotations(snapshot, service), storage, defaultDelay(snapshot));
  }

  /** Returns how long a writer of a local volume waits, unless its service says otherwise. */
  public static RescheduleDelay defaultDelay(Snapshot snapshot) {
    return snapshot
        .cluster()
        .flatMap(Cluster::rescheduleDelay)
        .orElseGet(() -> RescheduleDelay.forLocalVolumes(snapshot.featureLevel()));
  }

  /** Returns how long an assigned task waits for its Down node. */
  public static RescheduleDelay delay(Snapshot snapshot, Service service, Task task) {
    if (awaitsOperator(snapshot, service, task)) {
      return RescheduleDelay.configured(latestAnnotations(snapshot, service))
          .orElse(RescheduleDelay.NEVER);
    }
    // A global task is never replaced on another node, so it cannot leave its data behind.
    Storage storage = task.slot() instanceof Slot.Replica ? storage(snapshot, task) : Storage.NONE;
    return storage == Storage.NONE
            && RescheduleDelay.runsOnce(service.mode(), task.template().policy())
        ? RescheduleDelay.ofSingleRun(latestAnnotations(snapshot, service))
        : delay(snapshot, service, storage);
  }

  /**
   * Whether only the operator can end the task's wait for a Down node by default: the task needs
   * sole use of shared data or a fixed address, and its node would not stop it while disconnected.
   */
  public static boolean awaitsOperator(Snapshot snapshot, Service service, Task task) {
    return SoleWriters.isExclusive(snapshot, service, task)
        && snapshot
            .nodes()
            .find(task.node())
            .filter(node -> SoleWriters.isFenced(task, node))
            .isEmpty();
  }

  /**
   * Returns the labels of the service's newest spec, so that a new delay applies even before the
   * canaries are promoted.
   */
  private static Annotations latestAnnotations(Snapshot snapshot, Service version) {
    return snapshot.services().find(version.id()).orElse(version).spec().getAnnotations();
  }

  /** Classifies an assigned task's mounts by its spec and by what its node reports. */
  public static Storage storage(Snapshot snapshot, Task task) {
    Storage declared = Storage.of(task.template().spec());
    Node node = snapshot.nodes().get(task.node());
    boolean shared =
        declared == Storage.LOCAL
            && node != null
            && VolumeNames.written(task.template()).stream()
                .map(mount -> VolumeNames.of(mount, task.template(), task.slot(), node))
                .allMatch(name -> Volumes.isShared(snapshot, name, node.id()));
    return shared ? Storage.SHARED : declared;
  }

  /** Whether the change set or cleared the swarm's default for {@code --reschedule-after}. */
  public static boolean changesDefaultDelay(Delta delta) {
    return delta.clusters().stream()
        .anyMatch(changed ->
            !changed
                .before()
                .flatMap(Cluster::rescheduleDelay)
                .equals(changed.after().flatMap(Cluster::rescheduleDelay)));
  }

  /** Returns the home of each of the replica's node-local volumes that has data. */
  public List<Home> homes(Task task) {
    if (!(task.slot() instanceof Slot.Replica)) {
      return List.of();
    }
    Service service = snapshot.services().get(task.serviceId());
    List<Home> homes = new ArrayList<>();
    for (Mount mount : VolumeNames.local(task.template())) {
      homeOf(task, service, mount).ifPresent(homes::add);
    }
    return homes.isEmpty() && service != null ? declared(service, task) : homes;
  }

  /** Finds the data of one mount. The evidence is tried from the strongest to the weakest. */
  private Optional<Home> homeOf(Task task, @Nullable Service service, Mount mount) {
    String volume = VolumeNames.of(mount, task.template(), task.slot(), null);
    Optional<Home> recorded = recorded(task, mount);
    if (recorded.isPresent()) {
      return recorded;
    }
    // A service whose constraints exclude the node of another service's data does not wait for that
    // data, because it has written none of it.
    Optional<Home> joined = joined(volume);
    if (joined.isPresent() && (service == null || !isGivenUp(service, joined.get()))) {
      return joined;
    }
    Optional<NodeId> starting = starting(task, mount);
    if (starting.isPresent()) {
      return Optional.of(new Home(volume, starting.get(), false));
    }
    return inherited(task, mount, volume)
        .filter(home ->
            service == null
                || !isGivenUp(service, home)
                || copy(home).filter(NodeVolume::isLatest).isPresent());
  }

  /**
   * Assumes that volumes without known data are on the node on which the service's project was
   * adopted. That node may not have reported them yet.
   */
  private List<Home> declared(Service service, Task task) {
    Node node = HostPathRule.declaredNode(snapshot, service).orElse(null);
    if (node == null
        || node.isDrained()
        || !VolumeUsers.admits(service, node)
        || !new HostPathRule(snapshot, service).limits().allows(node.id())) {
      return List.of();
    }
    return VolumeNames.local(task.template()).stream()
        .map(mount -> VolumeNames.of(mount, task.template(), task.slot(), null))
        .filter(name -> Volumes.named(snapshot, name).stream().noneMatch(NodeVolume::isLatest))
        .filter(name -> writingTasks(name).noneMatch(Task::occupiesNode))
        .map(name -> new Home(name, node.id(), true))
        .toList();
  }

  /**
   * Returns one list for each replica, with its data on the disks of existing nodes. This includes
   * the nodes that the service's constraints exclude.
   */
  public List<List<Home>> homes(Service service) {
    if (service.mode().isGlobal()) {
      return List.of();
    }
    IntStream wanted =
        IntStream.rangeClosed(
            1,
            Math.clamp(service.mode().slots(), 1, snapshot.table(StoredKinds.VOLUMES).size() + 1));
    IntStream written =
        snapshot
            .table(StoredKinds.VOLUME_WRITERS)
            .in(WRITERS_BY_SERVICE, service.name())
            .mapToInt(VolumeWriter::replica);
    return IntStream.concat(wanted, written)
        .distinct()
        .sorted()
        .mapToObj(replica -> homes(service, new Slot.Replica(replica)))
        .toList();
  }

  /**
   * Returns one list for each replica, with the data that its next task will wait for. This
   * includes the replicas that have no task now.
   */
  public List<List<Home>> needed(Service service) {
    if (!Storage.mountsLocal(service.template().spec())) {
      return List.of();
    }
    return homes(service).stream()
        .limit(Math.max(1, service.mode().slots()))
        .map(ofReplica ->
            ofReplica.stream().filter(home -> !home.inherited() && binds(service, home)).toList())
        .toList();
  }

  /** Whether data on a node's disk decides where a replica of the service runs. */
  public boolean hasData(Service service) {
    return Storage.mountsLocal(service.template().spec())
        && homes(service).stream()
            .flatMap(List::stream)
            .anyMatch(home -> !isGivenUp(service, home));
  }

  /** Like {@link #homes(Service)}, for one replica. */
  public List<Home> homes(Service service, Slot slot) {
    Task task = trialTask(service, slot);
    List<Home> homes = new ArrayList<>();
    for (Mount mount : VolumeNames.local(task.template())) {
      homeDespiteConstraints(task, mount)
          .filter(home -> snapshot.nodes().contains(home.node()) && !isShared(home))
          .ifPresent(homes::add);
    }
    return homes;
  }

  private Optional<Home> homeDespiteConstraints(Task task, Mount mount) {
    String volume = VolumeNames.of(mount, task.template(), task.slot(), null);
    Optional<Home> recorded = recorded(task, mount);
    if (recorded.isPresent()) {
      return recorded;
    }
    Optional<Home> joined = joined(volume);
    if (joined.isPresent()) {
      return joined;
    }
    Optional<Home> inherited = inherited(task, mount, volume);
    if (inherited.isPresent()) {
      return inherited;
    }
    Optional<Task> writer = writingTasks(volume).filter(Task::occupiesNode).findFirst();
    return writer.map(other -> new Home(volume, other.node(), true));
  }

  private Task trialTask(Service service, Slot slot) {
    return new Task(
        new TaskId("trial"),
        Meta.NONE,
        AnonymousVolumeRule.template(snapshot, service, slot),
        slot,
        NodeId.NONE,
        TaskState.RUNNING,
        TaskStatus.of(TaskState.PENDING, snapshot.at(), ""));
  }

  /** Returns the copy that the task's replica is recorded to have written. */
  private Optional<Home> recorded(Task task, Mount mount) {
    return writer(snapshot, task, mount)
        .map(found -> new Home(found.volume(), found.node(), false));
  }

  /** Returns the only copy of a single volume, which every replica that mounts it must use. */
  private Optional<Home> joined(String name) {
    return onlyCopy(name).map(copy -> new Home(name, copy.node(), false));
  }

  /** Returns the copy with a single volume's data, if exactly one node has it on its own disk. */
  private Optional<NodeVolume> onlyCopy(String name) {
    List<NodeVolume> data =
        copies.computeIfAbsent(
            name,
            key -> Volumes.isSingle(snapshot, name) ? Volumes.withData(snapshot, name) : List.of());
    return data.size() == 1
        ? Optional.of(data.getFirst())
            .filter(copy -> !Volumes.isShared(snapshot, name, copy.node()))
        : Optional.empty();
  }

  /**
   * Returns the node of the slot's newest task that may already write the volume, although that
   * node has not reported this yet.
   */
  private Optional<NodeId> starting(Task task, Mount mount) {
    for (Task other : snapshot.tasksIn(task.serviceId(), task.slot()).reversed()) {
      if (!other.occupiesNode() || other.isHeld()) {
        continue;
      }
      boolean dataHasLeft = other.attempt().hasRun() && isRedirected(snapshot, other, other.node());
      if (!dataHasLeft
          && VolumeNames.written(other.template()).stream()
              .anyMatch(written -> written.getSource().equals(mount.getSource()))) {
        return Optional.of(other.node());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the copy that the replica takes over among several copies, without having written it.
   */
  private Optional<Home> inherited(Task task, Mount mount, String name) {
    Optional<NodeId> node =
        !mount.getReadonly() && task.slot() instanceof Slot.Replica(int replica)
            ? perNode.ofWriter(task.template().service().getName(), replica, name)
            : perNode.ofReader(task, name);
    return node.map(found -> new Home(name, found, true));
  }

  /**
   * Returns the tasks that write a single volume or are about to, except those that are being
   * replaced because of their node.
   */
  public Stream<Task> writingTasks(String name) {
    return Volumes.users(snapshot, name).stream()
        .filter(user -> user.writes() && Volumes.isSingle(snapshot, name))
        .flatMap(user -> user.slots(snapshot).flatMap(slot -> activeTasks(user.service(), slot)))
        .filter(task ->
            VolumeNames.mounted(task.template(), task.slot(), null).contains(name)
                && !Volumes.isShared(snapshot, name, task.node()));
  }

  private static boolean backsOff(Task task) {
    return task.isRunnable() && task.node().isNone() && task.attempt().restart();
  }

  private Stream<Task> activeTasks(Service service, Slot slot) {
    List<Task> tasks =
        snapshot.tasksIn(service.id(), slot).reversed().stream()
            .filter(task -> task.occupiesNode() || task.isUnscheduled() || backsOff(task))
            .toList();
    return Stream.concat(
        tasks.stream().limit(1),
        tasks.stream()
            .skip(1)
            .filter(old ->
                snapshot
                    .nodes()
                    .find(old.node())
                    .filter(node -> !node.isDown() && !node.isDrained())
                    .isPresent()));
  }

  /** Whether the node has a copy of one of the task's volumes that the task must not trust. */
  public boolean hasOlderCopy(Task task, Node node) {
    for (Mount mount : VolumeNames.local(task.template())) {
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      NodeVolume copy = Volumes.find(snapshot, name, node.id()).orElse(null);
      if (copy != null
          && !Volumes.isShared(snapshot, name, node.id())
          && (copy.state() == State.LEFT_BEHIND
              || writer(snapshot, task, mount)
                  .filter(writer -> writer.formerNodes().contains(node.id()))
                  .isPresent())) {
        return true;
      }
    }
    return false;
  }

  public boolean isShared(Home home) {
    return Volumes.isShared(snapshot, home.volume(), home.node());
  }

  /** Whether a task on {@code node} has the data, because it is there or both nodes share it. */
  public boolean reaches(NodeId node, Home home) {
    return home.node().equals(node)
        || (isShared(home) && Volumes.isShared(snapshot, home.volume(), node));
  }

  private static Optional<VolumeWriter> writer(Snapshot snapshot, Task task, Mount mount) {
    if (!(task.slot() instanceof Slot.Replica(int replica))) {
      return Optional.empty();
    }
    String source = VolumeNames.of(mount, task.template(), task.slot(), null);
    return snapshot
        .table(StoredKinds.VOLUME_WRITERS)
        .find(VolumeWriter.id(task.template().service().getName(), replica, source));
  }
}
