package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.filter.SidecarNeeds;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Access;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Choice;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.Annotations;
import java.time.Instant;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Binds the pending tasks of a sidecar to its owner's tasks, and assigns them to the same nodes.
 */
final class SidecarScheduler {
  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final Plan.Builder plan;
  private final AddressBook addresses;
  private final Map<TaskTemplate, Needs> needsOf = new IdentityHashMap<>();
  private final Set<NodeId> given = new HashSet<>();

  /** Whether an assignment of this pass may limit all later ones. */
  private boolean mustReplan;

  SidecarScheduler(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    addresses = new AddressBook(snapshot);
  }

  /** Plans assignments or errors. After any command, the caller must ask for another pass. */
  void place(List<Task> tasks) {
    boolean mirrors =
        Sidecars.isSidecar(service) && service.mode() instanceof ServiceMode.Replicated;
    Set<Slot> wanted = mirrors ? Sidecars.wantedSlots(snapshot, service) : Set.of();
    for (Task task : tasks) {
      if (mustReplan || plan.isFull()) {
        return;
      }
      // A surplus replica is about to be removed, and must not join another of the owner's tasks.
      if (!mirrors || wanted.contains(task.slot())) {
        place(task).ifPresent(why -> Scheduler.explain(task, why, now, plan));
      }
    }
  }

  /** Returns the task's error, if it must wait. */
  private Optional<String> place(Task task) {
    Annotations labels = task.template().service();
    String name = Sidecar.of(labels).orElseThrow().owner();
    Service owner = Sidecars.owner(snapshot, labels).orElse(null);
    if (owner == null) {
      return awaitsOwner(
          name,
          snapshot.serviceNamed(name).isPresent()
              ? "which is in another stack"
              : "which does not exist");
    }
    Task joined = Sidecars.taskToJoin(snapshot, owner, task.slot()).orElse(null);
    Node node = joined == null ? null : snapshot.nodes().get(joined.node());
    if (joined == null || node == null) {
      return awaitsOwner(name, describeAbsent(owner, task.slot()));
    }
    if (!joined.template().spec().hasContainer()) {
      return awaitsOwner(name, "whose task is not a container");
    }
    if (!task.node().isNone() && !task.node().equals(node.id())) {
      return awaitsOwner(name, "whose task is on node " + node.name());
    }
    if (!node.isReady() || node.lacksItsEngine()) {
      return awaitsOwner(name, "whose node " + node.name() + " is not ready");
    }
    // The next pass sees the capacity that an earlier task has taken.
    return given.contains(node.id()) ? Optional.empty() : placeBeside(task, joined, node);
  }

  private static Optional<String> awaitsOwner(String name, String detail) {
    return Optional.of(TaskPhrase.AWAITS_OWNER.text(name + ", " + detail));
  }

  private String describeAbsent(Service owner, Slot slot) {
    List<Task> tasks = snapshot.tasksIn(owner.id(), Sidecars.ownerSlot(snapshot, owner, slot));
    if (tasks.isEmpty() || tasks.getLast().desired() == TaskState.REMOVE) {
      return "which has no task";
    }
    return tasks.getLast().state().isBefore(TaskState.ASSIGNED)
        ? "whose task has no node"
        : "whose task has ended";
  }

  private Optional<String> placeBeside(Task task, Task joined, Node node) {
    Needs needs = needs(task);
    VolumeAffinity volumes = new VolumeAffinity(snapshot, service, needs, now);
    if (volumes.access(task, node) == Access.FORBIDDEN) {
      return Optional.of(explainData(task, joined, node, volumes));
    }
    if (node.isDrained() && writesNewData(task)) {
      return awaitsOwner(nameOf(joined), "which must first leave the drained node " + node.name());
    }
    // The owner's presence decides, so a sidecar also restarts on a paused or draining node.
    Filters filters = new Filters(node.isActive() ? needs : needs.onAnyAvailability());
    Optional<String> obstacle = SidecarNeeds.obstacle(snapshot, service, node);
    if (obstacle.isPresent()) {
      moveOwner(joined);
      return cannotRun(joined, node, obstacle.get());
    }
    if (!filters.admit(node)) {
      return cannotRun(joined, node, filters.reasons(List.of(node)));
    }
    Optional<Task> stopping = Scheduler.blocker(snapshot, task, node);
    if (stopping.isPresent()) {
      return Optional.of(StoppingTasks.explain(snapshot, stopping.get()));
    }
    Room room = new Room(node, snapshot.tasksOn(node.id()).load(), service.id());
    if (!filters.admit(room, task.slot())) {
      if (!room.fits(needs.policy()) && !hasPredecessorOn(task, node)) {
        moveOwner(joined);
      }
      return cannotRun(joined, node, filters.reasons(List.of(node)));
    }
    Optional<TaskNetworks.Places> attachments = needs.networks().attach(node);
    if (attachments.isEmpty()) {
      return Optional.of(TaskStatus.NO_ADDRESS);
    }
    Scheduler.assign(
        task, node, attachments.get(), room.take(needs.policy()), joined.id(), volumes, plan);
    given.add(node.id());
    mustReplan |= needs.networks().isOpen() || volumes.choosesForSiblings(task);
    return Optional.empty();
  }

  private Needs needs(Task task) {
    return needsOf.computeIfAbsent(
        task.template(),
        template ->
            Needs.of(
                snapshot,
                service,
                template.spec(),
                Scheduler.policyOf(service, task),
                TaskNetworks.of(snapshot, template, addresses)));
  }

  private String explainData(Task task, Task joined, Node node, VolumeAffinity volumes) {
    Choice choice = volumes.choose(task);
    if (choice instanceof Choice.Wait(String reason, Instant until)) {
      plan.wakeAt(until);
      return reason;
    }
    moveOwner(joined);
    if (choice instanceof Choice.Return(Room home) && !home.node().id().equals(node.id())) {
      return "%s%s, which has the task's data, while its owner %s is on node %s"
              .formatted(VolumeNodes.WAITING, home.node().name(), nameOf(joined), node.name())
          + VolumeRemedy.BRING_TOGETHER.suffix();
    }
    return Stream.of(
            VolumeRule.hold(snapshot, task, node),
            volumes.externalObstacle(task, node),
            volumes.clusterObstacle(task, node))
        .flatMap(Optional::stream)
        .findFirst()
        .orElseGet(() ->
            cannotRun(joined, node, "(the node lacks the task's current data)").orElseThrow());
  }

  /** Data that is created during a drain would keep the owner from leaving. */
  private boolean writesNewData(Task task) {
    return Storage.of(task.template().spec()) != Storage.NONE
        && new VolumeRule(snapshot).homes(task).isEmpty()
        && !service.isSystem();
  }

  private boolean hasPredecessorOn(Task task, Node node) {
    return snapshot.tasksIn(service.id(), task.slot()).stream()
        .anyMatch(old -> old.occupiesNode() && old.node().equals(node.id()));
  }

  private void moveOwner(Task joined) {
    mustReplan |= new OwnerMover(snapshot, now, plan).move(joined);
  }

  private Optional<String> cannotRun(Task joined, Node node, String reasons) {
    String remedy =
        new VolumeRule(snapshot).homes(joined).isEmpty()
            ? ""
            : "; to use another node, move the owner's volumes";
    return Optional.of(
        TaskPhrase.NO_SUITABLE_NODE.text(
            " beside its owner %s on node %s %s".formatted(nameOf(joined), node.name(), reasons)
                + remedy));
  }

  private static String nameOf(Task task) {
    return task.template().service().getName();
  }
}
