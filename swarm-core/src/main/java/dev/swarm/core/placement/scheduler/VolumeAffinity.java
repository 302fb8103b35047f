package dev.swarm.core.placement.scheduler;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.csi.ClusterVolumeClaim;
import dev.swarm.core.data.csi.ClusterVolumePlacement;
import dev.swarm.core.data.volume.ExternalVolumes;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Command;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a task with the data in its node-local volumes, for tasks with the same spec. Only the
 * operator's consent releases the task, such as {@code --leave-volumes} or {@code
 * --reschedule-after}. Every assignment must pass {@link #access}.
 */
final class VolumeAffinity {
  /** Where a task may go, given its volumes. */
  sealed interface Choice {
    /** Place the task on the volume's node; the caller takes its resources from {@code room}. */
    record Return(Room room) implements Choice {}

    /**
     * Keep the task pending, unless another node shares its data. {@code until} is {@link
     * Instant#MAX} if the wait has no deadline.
     */
    record Wait(String reason, Instant until) implements Choice {}

    /** The wait is over. If no other node fits either, the task keeps {@code reason}. */
    record TimedOut(Optional<String> reason) implements Choice {}

    /** The task has no data yet, or the operator has given the data up. */
    record Anywhere() implements Choice {}
  }

  /** Whether a task may be assigned to a node. */
  enum Access {
    ALLOWED,
    /** Only if no other node fits. */
    LAST_CHOICE,
    FORBIDDEN
  }

  private static final String TOGETHER = VolumeRemedy.BRING_TOGETHER.suffix();
  private static final Choice ANYWHERE = new Choice.Anywhere();

  private final Snapshot snapshot;
  private final Service service;
  private final Needs needs;
  private final VolumeTimeouts timeouts;
  private final VolumeRule rule;
  private final ClusterVolumePlacement clusterVolumes;
  private final ExternalVolumes externalVolumes;
  private final SidecarAffinity sidecars;
  private final Map<NodeId, Room> rooms = new HashMap<>();
  private final Map<TaskId, List<Home>> homes = new HashMap<>();
  private final Map<TaskId, List<NodeId>> sharersNodes = new HashMap<>();
  private final Map<TaskId, Optional<Choice.Wait>> earlierWriters = new HashMap<>();
  private final Map<TaskId, Choice> choices = new HashMap<>();
  private final Map<TaskId, Choice> choicesWithSidecars = new HashMap<>();
  private final Map<TaskId, VolumePreferences> preferences = new HashMap<>();

  VolumeAffinity(Snapshot snapshot, Service service, Needs needs, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.needs = needs;
    rule = new VolumeRule(snapshot);
    clusterVolumes = new ClusterVolumePlacement(snapshot);
    externalVolumes = new ExternalVolumes(snapshot, service);
    sidecars = new SidecarAffinity(snapshot, service, now);
    timeouts = new VolumeTimeouts(snapshot, service, rule, now);
  }

  static boolean concerns(Task task) {
    return task.template().spec().getContainer().getMountsCount() > 0
        || FixedAddress.isUsedBy(task.template().spec());
  }

  /**
   * Whether assigning this task limits where the service's other tasks may go. It does if they
   * mount cluster volumes, or write the same single volume or host path, whose node is not decided
   * yet.
   */
  boolean choosesForSiblings(Task task) {
    if (needs.hostPaths().choosesNode()
        || mountsClusterVolumes(task)
        || sidecars.choosesForSiblings(task)) {
      return true;
    }
    return VolumeNames.written(task.template()).stream()
        .map(mount -> name(task, mount))
        .filter(name ->
            Volumes.isSingle(snapshot, name)
                && !(hasHome(task, name) && chooseAlone(task) instanceof Choice.Return))
        .flatMap(name -> Volumes.users(snapshot, name).stream())
        .anyMatch(user -> user.service().id().equals(service.id()) && user.replicas() > 1);
  }

  private static String name(Task task, Mount mount) {
    return VolumeNames.of(mount, task.template(), task.slot(), null);
  }

  /**
   * Whether data limits the task's nodes. Even a task without mounts can be tied to its project's
   * directory, or to its sidecars.
   */
  boolean restricts(Task task) {
    return concerns(task) || !needs.hostPaths().limits().isEmpty() || sidecars.restricts(task);
  }

  static boolean mountsClusterVolumes(Task task) {
    return ClusterVolume.isMountedBy(task.template().spec());
  }

  /** Returns why the task cannot have its cluster volumes on the node. */
  Optional<String> clusterObstacle(Task task, Node node) {
    return mountsClusterVolumes(task) ? clusterVolumes.obstacle(task, node) : Optional.empty();
  }

  /** Returns why the task cannot have its external volumes on the node. */
  Optional<String> externalObstacle(Task task, Node node) {
    return concerns(task)
        ? externalVolumes.obstacle(task.template(), task.slot(), node)
        : Optional.empty();
  }

  /** Returns the commands that must precede the task's assignment. */
  List<Command> claim(Task task, Node node) {
    return mountsClusterVolumes(task)
        ? List.of(new Command.Draw(new ClusterVolumeClaim(task, node), Cause.Plain.FITS))
        : List.of();
  }

  Access access(Task task, Node node) {
    Access own = accessAlone(task, node);
    Access ofSidecars = sidecars.access(task, node);
    return ofSidecars.compareTo(own) > 0 ? ofSidecars : own;
  }

  private Access accessAlone(Task task, Node node) {
    if (clusterObstacle(task, node).isPresent() || externalObstacle(task, node).isPresent()) {
      return Access.FORBIDDEN;
    }
    Access byLocalData = accessToLocalData(task, node);
    return byLocalData == Access.ALLOWED
            && mountsClusterVolumes(task)
            && (clusterVolumes.movesVolume(task, node) || strandsSharer(task, node))
        ? Access.LAST_CHOICE
        : byLocalData;
  }

  /**
   * Whether putting the task's single-node cluster volume on {@code node} would keep the other
   * services that use it away from their local volumes.
   */
  private boolean strandsSharer(Task task, Node node) {
    List<NodeId> needed =
        sharersNodes.computeIfAbsent(
            task.id(),
            key ->
                clusterVolumes
                    .sharers(task)
                    .flatMap(other -> VolumeNames.local(other.template()).stream())
                    .flatMap(mount -> Volumes.withData(snapshot, mount.getSource()).stream())
                    .map(NodeVolume::node)
                    .toList());
    return !needed.isEmpty() && !needed.contains(node.id());
  }

  private Access accessToLocalData(Task task, Node node) {
    if (!restricts(task)) {
      return Access.ALLOWED;
    }
    if (VolumeRule.hold(snapshot, task, node).isPresent()
        || !hostPaths(task).allows(node)
        || earlierWriter(task).isPresent()) {
      return Access.FORBIDDEN;
    }
    List<Home> missed = missed(task, node.id());
    if (missed.isEmpty() && !homes(task).isEmpty()) {
      return Access.ALLOWED;
    }
    return switch (chooseAlone(task)) {
      case Choice.Return(Room room) ->
          room.node().id().equals(node.id()) ? Access.ALLOWED : Access.FORBIDDEN;
      case Choice.Wait wait -> Access.FORBIDDEN;
      case Choice.TimedOut timed ->
          rule.hasOlderCopy(task, node) ? Access.FORBIDDEN : released(task, node);
      case Choice.Anywhere anywhere ->
          rule.hasOlderCopy(task, node) ? Access.LAST_CHOICE : released(task, node);
    };
  }

  private Access released(Task task, Node node) {
    boolean preferred =
        !task.node().isNone()
            || (missed(task, node.id()).stream().noneMatch(rule::isShared)
                && preferences
                    .computeIfAbsent(
                        task.id(), key -> new VolumePreferences(snapshot, service, task.slot()))
                    .test(node));
    return preferred ? Access.ALLOWED : Access.LAST_CHOICE;
  }

  /** Returns a node with data that the task lacks on {@code node}, or {@link NodeId#NONE}. */
  NodeId leftOn(Task task, NodeId node) {
    return concerns(task)
        ? missed(task, node).stream().map(Home::node).findFirst().orElse(NodeId.NONE)
        : NodeId.NONE;
  }

  /** Returns the status error of a task that no node takes, if the task waits for its data. */
  Optional<String> waitingFor(Task task) {
    Optional<String> forLocalData = waitingForLocalData(task);
    if (forLocalData.isPresent() || !mountsClusterVolumes(task)) {
      return forLocalData;
    }
    return clusterVolumes.obstacleEverywhere(task);
  }

  private Optional<String> waitingForLocalData(Task task) {
    return switch (concerns(task) || sidecars.restricts(task) ? choose(task) : ANYWHERE) {
      case Choice.Wait wait -> Optional.of(wait.reason());
      case Choice.TimedOut(Optional<String> reason) -> reason;
      case Choice.Return _ -> Optional.empty();
      case Choice.Anywhere anywhere -> Optional.empty();
    };
  }

  /** Whether other nodes may have the data of a task that waits for its node. */
  boolean isShared(Task task) {
    return !homes(task).isEmpty() && homes(task).stream().allMatch(rule::isShared);
  }

  /** Returns the wait for an earlier task that may still write the task's shared data. */
  Optional<Choice.Wait> earlierWriter(Task task) {
    return earlierWriters.computeIfAbsent(task.id(), key -> timeouts.waitForEarlierWriter(task));
  }

  private boolean hasHome(Task task, String name) {
    return homes(task).stream().anyMatch(home -> home.volume().equals(name));
  }

  private List<Home> missed(Task task, NodeId node) {
    return homes(task).stream().filter(home -> !rule.reaches(node, home)).toList();
  }

  private List<Home> homes(Task task) {
    return homes.computeIfAbsent(task.id(), key -> rule.homes(task));
  }

  /** Decides once for each task, with the capacity that earlier tasks have left. */
  Choice choose(Task task) {
    if (!sidecars.restricts(task)) {
      return chooseAlone(task);
    }
    return choicesWithSidecars.computeIfAbsent(
        task.id(),
        _ ->
            sidecars.decide(
                task,
                chooseAlone(task),
                (node, otherwise) -> placeWithSidecar(task, node, otherwise)));
  }

  /**
   * Places the task on the node that its sidecar's data requires. That node may be drained, as long
   * as the data has not moved.
   */
  private Choice placeWithSidecar(Task task, Node node, Function<String, Choice> otherwise) {
    Choice choice =
        place(task, node, node.isDrained() ? needs.onAnyAvailability() : needs, otherwise);
    return choice instanceof Choice.Return && accessAlone(task, node) == Access.FORBIDDEN
        ? otherwise.apply("has an older copy of the task's own data")
        : choice;
  }

  private Choice chooseAlone(Task task) {
    return choices.computeIfAbsent(task.id(), key -> decide(task));
  }

  private HostPathAffinity hostPaths(Task task) {
    return new HostPathAffinity(
        snapshot,
        service,
        new HostPathRule(snapshot, service).forReplica(needs.hostPaths(), task.slot()));
  }

  private Choice decide(Task task) {
    Optional<Choice.Wait> writer = earlierWriter(task);
    if (writer.isPresent()) {
      return writer.get();
    }
    Choice local = byLocalData(task);
    return local instanceof Choice.Anywhere && mountsClusterVolumes(task) && task.node().isNone()
        ? besideClusterVolume(task).orElse(local)
        : local;
  }

  /**
   * Makes the task wait for the node of its previous task, if only that task's ports or resources
   * are in the way. Otherwise its cluster volume would move for no lasting reason.
   */
  private Optional<Choice> besideClusterVolume(Task task) {
    return clusterVolumes
        .nodeOfPredecessor(task)
        .filter(node -> isUsable(node.id()) && clusterObstacle(task, node).isEmpty())
        .map(node -> place(task, node, needs, _ -> ANYWHERE))
        .filter(choice -> choice instanceof Choice.Wait);
  }

  private Choice byLocalData(Task task) {
    if (needs.hostPaths().limits().isEmpty()) {
      return byHeldPath(task).orElseGet(() -> byVolumes(task));
    }
    Optional<Choice> held =
        PathHomes.appliesTo(snapshot, service) ? byHeldPath(task) : Optional.empty();
    if (held.isPresent()) {
      return held.get();
    }
    List<Home> binding =
        homes(task).stream()
            .filter(home -> rule.binds(service, home) && !rule.isShared(home))
            .toList();
    return hostPaths(task)
        .decide(byVolumes(task), binding, (node, otherwise) -> place(task, node, needs, otherwise));
  }

  /**
   * Makes the task wait while a backup or a restore holds its host path. The task must not avoid
   * that by starting in another node's empty directory.
   */
  private Optional<Choice> byHeldPath(Task task) {
    return VolumeNodes.ofHostPaths(snapshot, service.id(), task.slot())
        .flatMap(node -> HeldPaths.waitReason(snapshot, task, node))
        .map(why -> new Choice.Wait(why, Instant.MAX));
  }

  private Choice byVolumes(Task task) {
    if (!(task.slot() instanceof Slot.Replica)) {
      return ANYWHERE;
    }
    Optional<VolumeConflict> undecided =
        conflicts(task).filter(VolumeConflict::isUndecided).findFirst();
    if (undecided.isPresent()) {
      return awaitChoice(undecided.get(), "");
    }
    Choice byData = byData(task);
    if (byData instanceof Choice.Return returning) {
      return confirmReturn(task, returning);
    }
    if (byData instanceof Choice.Wait) {
      return byData;
    }
    Optional<Choice> withWriters = byWriters(task, _ -> true);
    if (withWriters.isPresent()) {
      return withWriters.get();
    }
    if (!homes(task).isEmpty()) {
      return byData;
    }
    Optional<Choice> withPredecessor = byPredecessor(task);
    if (withPredecessor.isPresent()) {
      return withPredecessor.get();
    }
    return byHostPath(task).orElse(byData);
  }

  /** Lets the task return to its data, unless another writer of its volumes is on another node. */
  private Choice confirmReturn(Task task, Choice.Return returning) {
    Optional<Choice> takeover = awaitTakeover(task, returning.room().node());
    if (takeover.isPresent()) {
      return takeover.get();
    }
    // Another writer may have chosen a different node for a volume that has no data yet.
    Choice withWriters = byWriters(task, name -> !hasHome(task, name)).orElse(returning);
    if (withWriters.equals(returning)) {
      return returning;
    }
    if (withWriters instanceof Choice.Return(Room elsewhere)) {
      return new Choice.Wait(
          describe(elsewhere.node(), "another volume of the task") + TOGETHER, Instant.MAX);
    }
    return withWriters;
  }

  /**
   * Makes the task wait while another writer of its volume is starting elsewhere without the data.
   * That happens if the data's node becomes usable again just after the writer was released from
   * it. Whether the writer starts decides which copy is current.
   */
  private Optional<Choice> awaitTakeover(Task task, Node home) {
    return homes(task).stream()
        .flatMap(data ->
            rule.writingTasks(data.volume()).filter(writer -> takesOver(writer, task, data)))
        .filter(writer -> writer.isRunnable() && writer.occupiesNode() && !writer.isHeld())
        .filter(writer -> writer.state().isBefore(TaskState.RUNNING))
        .filter(writer -> !writer.node().equals(home.id()) && isUsable(writer.node()))
        .findFirst()
        .map(writer ->
            new Choice.Wait(
                VolumeNodes.WAITING
                    + snapshot.nodeName(writer.node())
                    + ", where another task is starting without the volume's data",
                Instant.MAX));
  }

  private boolean takesOver(Task writer, Task task, Home data) {
    return writer.serviceId().equals(service.id())
        ? service.mode().slots() > 1 && !writer.slot().equals(task.slot())
        : writer.attempt().volumeLeftOn().equals(data.node())
            && snapshot
                .services()
                .find(writer.serviceId())
                .filter(other -> !rule.isGivenUp(other, data))
                .isPresent();
  }

  /**
   * Places the task with the other tasks that write its single volumes, considering only the names
   * in {@code volumes}. A task that only reads waits until the writers have a node.
   */
  private Optional<Choice> byWriters(Task task, Predicate<String> volumes) {
    boolean reads = VolumeNames.written(task.template()).isEmpty();
    for (Mount mount : VolumeNames.local(task.template())) {
      String name = name(task, mount);
      if (!volumes.test(name)
          || !Volumes.isSingle(snapshot, name)
          || (Volumes.withData(snapshot, name).size() > 1 && !hasHome(task, name))) {
        continue;
      }
      for (Task writer :
          rule.writingTasks(name)
              .sorted(Comparator.comparing(other -> !isUsable(other.node())))
              .toList()) {
        if (writer.serviceId().equals(service.id()) && writer.slot().equals(task.slot())) {
          continue;
        }
        Optional<Choice> choice = followWriter(task, writer, name, reads);
        if (choice.isPresent()) {
          return choice;
        }
      }
    }
    return Optional.empty();
  }

  /** Returns empty if {@code writer} does not decide the task's node. */
  private Optional<Choice> followWriter(Task task, Task writer, String volume, boolean onlyReads) {
    Node node = snapshot.nodes().get(writer.node());
    String writerService = writer.template().service().getName();
    if (node != null && isUsable(node.id())) {
      return Optional.of(placeOrWait(task, node, "volume " + volume));
    }
    if (node != null
        && writer.isRunnable()
        && VolumeUsers.admits(service, node)
        && (onlyReads || volumesOn(task, node).isEmpty())) {
      String reason =
          describe(node, "volume " + volume) + ", or for service " + writerService + " to leave it";
      return Optional.of(new Choice.Wait(reason, Instant.MAX));
    }
    if (onlyReads && writer.node().isNone() && writer.status().err().isEmpty()) {
      String reason =
          "%sassignment of service %s, which writes volume %s"
              .formatted(VolumeNodes.WAITING, writerService, volume);
      return Optional.of(new Choice.Wait(reason, Instant.MAX));
    }
    return Optional.empty();
  }

  /**
   * Places the task on the node that has {@code data}, or lets it wait for that node indefinitely.
   */
  private Choice placeOrWait(Task task, Node node, String data) {
    return place(
        task,
        node,
        needs,
        problem -> new Choice.Wait(describe(node, data) + " but " + problem, Instant.MAX));
  }

  private boolean isUsable(NodeId id) {
    return snapshot
        .nodes()
        .find(id)
        .filter(node -> !node.isDown() && !node.isDrained() && VolumeUsers.admits(service, node))
        .isPresent();
  }

  /**
   * Places a task that inherits anonymous volumes on the node of the replica's previous task, which
   * has those volumes.
   */
  private Optional<Choice> byPredecessor(Task task) {
    Optional<Mount> inheriting =
        task.template().spec().getContainer().getMountsList().stream()
            .filter(ProjectLabels::inherits)
            .findFirst();
    if (inheriting.isEmpty()) {
      return Optional.empty();
    }
    Task previous =
        snapshot.tasksIn(service.id(), task.slot()).reversed().stream()
            .filter(old -> old.attempt().hasRun() || old.state() == TaskState.COMPLETE)
            .findFirst()
            .orElse(null);
    if (previous == null || VolumeNames.local(previous.template()).contains(inheriting.get())) {
      return Optional.empty();
    }
    Node node = snapshot.nodes().get(previous.node());
    if (node == null || !isUsable(node.id())) {
      return Optional.empty();
    }
    return Optional.of(placeOrWait(task, node, "its anonymous volume"));
  }

  /** A replica stays with the host paths that it writes, unless the operator chose its node. */
  private Optional<Choice> byHostPath(Task task) {
    Optional<String> path = Storage.writtenHostPath(task.template().spec());
    if (path.isEmpty() || !task.node().isNone() || needs.hostPaths().home().isPresent()) {
      return Optional.empty();
    }
    Node node =
        VolumeNodes.ofHostPaths(snapshot, service.id(), task.slot())
            .flatMap(snapshot.nodes()::find)
            .orElse(null);
    if (node == null
        || !(isUsable(node.id()) || keepsPathsDespiteDrain(node))
        || !needs.hostPaths().allows(node.id())
        || VolumeRule.hold(snapshot, task, node).isPresent()) {
      return Optional.empty();
    }
    Function<String, Choice> wait =
        problem ->
            timeouts.waitFor(
                task,
                node,
                describe(node, "host path " + path.get()) + " but " + problem,
                VolumeRule.delay(snapshot, service, Storage.SHARED));
    return Optional.of(place(task, node, needs, wait));
  }

  /**
   * A single replica with its own {@code --reschedule-after} waits that long for a drained node.
   */
  private boolean keepsPathsDespiteDrain(Node node) {
    return node.isDrained()
        && !node.isDown()
        && VolumeUsers.admits(service, node)
        && new PathHomes(snapshot, service).waitsBrieflyFor(node);
  }

  private Choice byData(Task task) {
    Optional<Home> lost =
        homes(task).stream().filter(home -> rule.isLost(service, home)).findFirst();
    if (lost.isPresent()) {
      // If a restore has installed some of the volumes, its message has the more useful remedy.
      String reason =
          homes(task).stream()
              .flatMap(home -> snapshot.nodes().find(home.node()).stream())
              .flatMap(node -> VolumeRule.hold(snapshot, task, node).stream())
              .findFirst()
              .orElseGet(() -> VolumeNodes.WAITING + lost.get().describeRemoved(snapshot));
      return new Choice.Wait(reason, Instant.MAX);
    }
    List<Home> binding = homes(task).stream().filter(home -> rule.binds(service, home)).toList();
    // Node-local data outranks data that is inherited or that other nodes share.
    int best = binding.stream().mapToInt(this::rank).min().orElse(0);
    List<Home> needed = binding.stream().filter(home -> rank(home) == best).toList();
    List<Node> nodes =
        needed.stream()
            .map(Home::node)
            .distinct()
            .flatMap(id -> snapshot.nodes().find(id).stream())
            .toList();
    List<Choice> each = nodes.stream().map(node -> decide(task, node)).toList();
    List<Choice> open = each.stream().filter(c -> !(c instanceof Choice.TimedOut)).toList();
    if (open.size() > 1) {
      return split(needed, open);
    }
    return open.isEmpty() ? each.stream().findFirst().orElse(ANYWHERE) : open.getFirst();
  }

  private int rank(Home home) {
    return (rule.isShared(home) ? 2 : 0) + (home.inherited() ? 1 : 0);
  }

  private Choice split(List<Home> needed, List<Choice> open) {
    String where =
        needed.stream()
            .map(home -> snapshot.nodeName(home.node()) + ", which has volume " + home.volume())
            .collect(Collectors.joining(", and node "));
    Instant until =
        open.stream()
            .map(choice -> choice instanceof Choice.Wait wait ? wait.until() : Instant.MAX)
            .min(Comparator.naturalOrder())
            .orElseThrow();
    return new Choice.Wait(VolumeNodes.WAITING + where + TOGETHER, until);
  }

  private Choice decide(Task task, Node node) {
    Optional<String> hold = VolumeRule.hold(snapshot, task, node);
    if (hold.isPresent()) {
      return new Choice.Wait(hold.get(), Instant.MAX);
    }
    Optional<VolumeOperation> move = rule.unfinishedMove(task, node.id());
    if (rule.awaitsMove(task, node)
        && (!node.isDrained()
            || (move.isPresent() && node.drain().filter(Drain::moveVolumes).isPresent()))) {
      return beforeMove(task, node, move.filter(VolumeOperation::isUnsuccessful));
    }
    if ((node.isDrained() || node.drain().filter(Drain::keepVolumes).isPresent())
        && !service.isSystem()) {
      return onDrainedNode(task, node, move.filter(VolumeOperation::isUnsuccessful));
    }
    return place(task, node, needs, problem -> await(task, node, problem));
  }

  private Choice onDrainedNode(Task task, Node node, Optional<VolumeOperation> failed) {
    String activate =
        ", to become active"
            + VolumeRemedy.ACTIVATE_NODE.suffix(NodeNames.argument(snapshot, node.id()));
    if (!snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return new Choice.Wait(describe(task, node) + activate, Instant.MAX);
    }
    String reason =
        describe(task, node)
            + failed.map(move -> " that could not move (" + move.message() + ")").orElse("")
            + activate
            + ", or "
            + VolumeRemedy.leaveData(snapshot, node.id());
    return timeouts.waitForDrained(task, node, homes(task), reason);
  }

  /**
   * Keeps the task on the source of a pending move, despite the drain or the new constraints. If an
   * earlier task still runs there, the new task may wait instead.
   */
  private Choice beforeMove(Task task, Node node, Optional<VolumeOperation> failed) {
    Choice wait =
        new Choice.Wait(
            describe(task, node)
                + failed
                    .map(move -> ", whose move failed: " + move.message())
                    .orElse(", until the data has moved"),
            Instant.MAX);
    boolean serves =
        snapshot.tasksIn(service.id(), task.slot()).stream()
            .anyMatch(old -> old.isRunnable() && old.occupiesNode());
    if (serves && (failed.isEmpty() || !VolumeUsers.admits(service, node))) {
      return wait;
    }
    TaskSpec.Builder spec = service.spec().getTask().toBuilder();
    spec.getPlacementBuilder()
        .clearConstraints()
        .clearPlatforms()
        .addAllPlatforms(needs.policy().platforms());
    TaskPolicy anywhere =
        needs
            .policy()
            .withPlacementOf(TaskPolicy.parse(spec.build(), Endpoint.getDefaultInstance()));
    return place(
        task,
        node,
        new Needs(
            service.id(),
            anywhere,
            needs.networks(),
            needs.neighbors(),
            node.isDrained() || needs.system(),
            needs.hostPaths(),
            needs.outboundBlock()),
        _ -> wait);
  }

  /**
   * Takes the node for the task if it fits there now.
   *
   * @param otherwise decides if the node is unsuitable, given a problem such as "is drained"
   */
  private Choice place(Task task, Node node, Needs wanted, Function<String, Choice> otherwise) {
    Optional<String> hold = VolumeRule.hold(snapshot, task, node);
    if (hold.isPresent()) {
      return new Choice.Wait(hold.get(), Instant.MAX);
    }
    if (!node.isReady() || node.lacksItsEngine()) {
      return otherwise.apply("is not ready");
    }
    Filters filters = new Filters(wanted);
    if (!filters.admit(node)) {
      if (node.isActive()) {
        return otherwise.apply(refusal(filters, node));
      }
      return otherwise.apply(node.isDrained() ? "is drained" : "is paused");
    }
    Optional<String> external = externalObstacle(task, node);
    if (external.isPresent()) {
      return new Choice.Wait(external.get(), Instant.MAX);
    }
    Optional<String> obstacle = clusterObstacle(task, node);
    if (obstacle.isPresent()) {
      boolean namesLocalVolume =
          !TaskReason.quotesDriver(obstacle.get())
              && homes(task).stream().anyMatch(home -> home.node().equals(node.id()));
      return new Choice.Wait(
          (namesLocalVolume ? describe(task, node) + ", but " : "") + obstacle.get(), Instant.MAX);
    }
    Room room =
        rooms.computeIfAbsent(
            node.id(), id -> new Room(node, snapshot.tasksOn(id).load(), service.id()));
    boolean fits = filters.admit(room, task.slot());
    if (fits && task.isHeld()) {
      return new Choice.Return(room); // it is prepared there and started later
    }
    Optional<Task> previous = StoppingTasks.on(snapshot, task, node.id());
    if (previous.isEmpty() && !fits) {
      // This message makes an update or a restart stop the task, even if the order is start-first.
      previous =
          runningOn(node, task)
              .filter(old -> room.couldReplace(old.template().policy(), needs.policy()));
    }
    if (previous.isPresent()) {
      return new Choice.Wait(StoppingTasks.explain(snapshot, previous.get()), Instant.MAX);
    }
    return fits ? new Choice.Return(room) : otherwise.apply(refusal(filters, node));
  }

  private static String refusal(Filters filters, Node node) {
    return "cannot run the task " + filters.reasons(List.of(node));
  }

  private Stream<VolumeConflict> conflicts(Task task) {
    return VolumeNames.local(task.template()).stream()
        .flatMap(mount -> VolumeConflict.of(snapshot, name(task, mount)).stream());
  }

  private Choice awaitChoice(VolumeConflict conflict, String problem) {
    return new Choice.Wait(
        "%s%s, which has volume %s%s, or for a choice between its copy and that of node %s%s"
            .formatted(
                VolumeNodes.WAITING,
                NodeNames.distinct(snapshot, conflict.first().node()),
                conflict.volume(),
                problem,
                NodeNames.distinct(snapshot, conflict.found().node()),
                VolumeRemedy.CHOOSE_COPY.suffix(conflict.volume())),
        Instant.MAX);
  }

  private Choice await(Task task, Node node, String problem) {
    Optional<VolumeConflict> conflict =
        conflicts(task)
            .filter(one -> one.first().node().equals(node.id()) && one.mayBeRealData(snapshot))
            .findFirst();
    if (conflict.isPresent()) {
      return awaitChoice(conflict.get(), " but " + problem);
    }
    if (node.isReady()
        && snapshot.nodes().stream()
            .noneMatch(one -> !one.isDown() && VolumeUsers.admits(service, one))) {
      // Neither a move nor a drain would let the task start.
      String reason =
          describe(task, node) + " but " + problem + VolumeRemedy.ALLOW_NODE.suffix(node.name());
      return timeouts.waitForData(task, node, homes(task), reason);
    }
    boolean takesAlong =
        !node.isDown()
            && volumesOn(task, node).stream().anyMatch(name -> rule.mustKeep(name, node.id()));
    boolean movable = node.isReady() && !node.lacksItsEngine();
    String leave =
        snapshot.has(ClusterFeature.DATA_SAFETY)
            ? VolumeRemedy.leaveData(snapshot, service, node)
            : "run 'swarm node %s %s' to start without the data, for every service on that node"
                .formatted(
                    takesAlong
                        ? "drain --allow-pending --leave-volumes"
                        : "update --availability drain",
                    NodeNames.argument(snapshot, node.id()));
    String reason =
        "%s but %s%s, or %s"
            .formatted(
                describe(task, node),
                problem,
                movable
                    ? VolumeRemedy.MOVE.suffix(volumesOn(task, node).getFirst())
                    : VolumeRemedy.RECOVER_NODE.suffix(),
                leave);
    return timeouts.waitForData(task, node, homes(task), reason);
  }

  private String describe(Task task, Node node) {
    List<String> names = volumesOn(task, node);
    return describe(node, (names.size() == 1 ? "volume " : "volumes ") + String.join(", ", names));
  }

  private static String describe(Node node, String data) {
    return VolumeNodes.WAITING + node.name() + ", which has " + data;
  }

  private List<String> volumesOn(Task task, Node node) {
    return homes(task).stream()
        .filter(home -> home.node().equals(node.id()))
        .map(Home::volume)
        .distinct()
        .toList();
  }

  private Optional<Task> runningOn(Node node, Task next) {
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .filter(task -> task.occupiesNode() && task.node().equals(node.id()))
        .findFirst();
  }
}
