package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeIndex;
import docker.swarmkit.v1.Annotations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Evaluates the {@code --conflicts} and {@code --with} rules that concern one service, against the
 * tasks in one snapshot. A task conflicts from its assignment until it has ended, so also while it
 * is stopping.
 */
public final class Neighbors {
  /** For a service that no rule concerns. */
  public static final Neighbors NONE =
      new Neighbors(
          Snapshot.EMPTY,
          ServiceId.NONE,
          Annotations.getDefaultInstance(),
          false,
          Optional.empty(),
          List.of(),
          List.of());

  private final Snapshot snapshot;
  private final ServiceId id;
  private final Annotations service;
  private final PlacementRules own;

  /** Whether a pattern of another service matches this service. */
  private final boolean avoided;

  private final Optional<String> ownPattern;

  /** The services whose {@code --with} names this service. */
  private final List<ServiceId> followers;

  /** The sidecars that are placed with this service, and their own sidecars. */
  private final List<Service> sidecars;

  private Neighbors(
      Snapshot snapshot,
      ServiceId id,
      Annotations service,
      boolean avoided,
      Optional<String> ownPattern,
      List<ServiceId> followers,
      List<Service> sidecars) {
    this.snapshot = snapshot;
    this.id = id;
    this.service = service;
    this.own = rulesOf(snapshot, id);
    this.avoided = avoided;
    this.ownPattern = ownPattern;
    this.followers = followers;
    this.sidecars = sidecars;
  }

  /** Finds the rules that concern {@code service}. Visits only the services that have rules. */
  public static Neighbors of(Snapshot snapshot, Service service) {
    if (snapshot.placementRules().isEmpty() && !Sidecars.anyIn(snapshot)) {
      return NONE;
    }
    Annotations annotations = service.spec().getAnnotations();
    boolean avoided = false;
    List<ServiceId> followers = new ArrayList<>();
    for (var holder : snapshot.placementRules().entries()) {
      PlacementRules rules = holder.getValue();
      if (!holder.getKey().equals(service.id())) {
        avoided |= rules.patternMatching(annotations).isPresent();
        if (targets(snapshot, rules).anyMatch(service.id()::equals)) {
          followers.add(holder.getKey());
        }
      }
    }
    Optional<String> ownPattern =
        service.mode().isGlobal()
            ? Optional.empty()
            : rulesOf(snapshot, service.id()).patternMatching(annotations);
    // A global service runs on its nodes even if a sidecar cannot.
    List<Service> sidecars =
        service.mode().isGlobal() ? List.of() : Sidecars.allOf(snapshot, service);
    return new Neighbors(
        snapshot, service.id(), annotations, avoided, ownPattern, followers, sidecars);
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Service service() {
    return snapshot.services().find(id).orElseThrow();
  }

  List<Service> sidecars() {
    return sidecars;
  }

  static PlacementRules rulesOf(Snapshot snapshot, ServiceId service) {
    return snapshot.placementRules().getOrDefault(service, PlacementRules.NONE);
  }

  /** Returns the service that a {@code --with} entry names, or {@link ServiceId#NONE}. */
  static ServiceId target(Snapshot snapshot, PlacementRules rules, String entry) {
    String name = rules.resolve(entry, snapshot.servicesByName()::contains);
    return snapshot.servicesByName().getOrDefault(name, ServiceId.NONE);
  }

  static Stream<ServiceId> targets(Snapshot snapshot, PlacementRules rules) {
    return rules.with().stream().map(entry -> target(snapshot, rules, entry));
  }

  /** Returns the name and labels of the task's service, even if the service was removed. */
  static Annotations serviceOf(Snapshot snapshot, Task task) {
    Service current = snapshot.services().get(task.serviceId());
    return current == null ? task.template().service() : current.spec().getAnnotations();
  }

  /** Returns the service tasks on the node, including its task history, in no particular order. */
  static Stream<Task> tasksOn(Snapshot snapshot, NodeId node) {
    return snapshot.tasksOn(node).tasks().keys().stream()
        .flatMap(task -> snapshot.tasks().find(task).stream())
        .filter(task -> !task.serviceId().isNone());
  }

  /** Whether the rules allow a new task on the node, apart from the service's own replicas. */
  public boolean allow(NodeId node) {
    return conflictOn(node).isEmpty() && missingOn(node).isEmpty();
  }

  boolean mayConflict() {
    return avoided || !own.conflicts().isEmpty();
  }

  /** Describes a service that conflicts with this one and has a task on the node. */
  Optional<String> conflictOn(NodeId node) {
    if (!mayConflict()) {
      return Optional.empty();
    }
    return tasksOn(snapshot, node)
        .filter(task -> !task.serviceId().equals(id))
        .filter(task -> task.occupiesNode() || (claimsNode(task) && !usedNodeAfter(task)))
        .flatMap(task -> conflictWith(task).stream())
        .min(Comparator.naturalOrder());
  }

  /**
   * Whether the task is its slot's last assigned one, and the slot's next task may return to the
   * node. Otherwise a restart would lose the node, and a local volume, to a waiting service.
   */
  private boolean claimsNode(Task task) {
    List<Task> slot = snapshot.tasksIn(task.serviceId(), task.slot());
    Service owner = snapshot.services().get(task.serviceId());
    Node node = snapshot.nodes().get(task.node());
    return owner != null
        && node != null
        && slot.getLast().isRunnable()
        && !isCompletedJob(slot.getLast())
        && slot.reversed().stream()
            .filter(Task::isDispatched)
            .findFirst()
            .filter(last -> last.id().equals(task.id()))
            .isPresent()
        && Filters.select(node, owner.template().policy());
  }

  /** If two services hold a node, the one that used it last keeps it, so neither waits forever. */
  private boolean usedNodeAfter(Task other) {
    return tasksOn(snapshot, other.node())
        .filter(task -> task.serviceId().equals(id))
        .anyMatch(task ->
            task.occupiesNode()
                || (task.meta().version() >= other.meta().version() && claimsNode(task)));
  }

  static boolean isCompletedJob(Task task) {
    return task.state() == TaskState.COMPLETE && task.desired() == TaskState.COMPLETE;
  }

  private Optional<String> conflictWith(Task task) {
    Annotations other = serviceOf(snapshot, task);
    return own.patternMatching(other)
        .map(glob -> other.getName() + " matches --conflicts " + glob)
        .or(() ->
            rulesOf(snapshot, task.serviceId())
                .patternMatching(service)
                .map(glob -> other.getName() + " has --conflicts " + glob));
  }

  boolean follows() {
    return !own.with().isEmpty();
  }

  /** Describes the first {@code --with} rule whose service has no task on the node. */
  Optional<String> missingOn(NodeId node) {
    for (String entry : own.with()) {
      ServiceId target = target(snapshot, own, entry);
      if (target.isNone()) {
        return Optional.of("--with " + entry + " names no existing service");
      }
      if (snapshot.tasksOn(node).load().activeOf(target) == 0) {
        return Optional.of("--with " + entry);
      }
    }
    return Optional.empty();
  }

  /** Returns the service's pattern that matches its own name, and so keeps its replicas apart. */
  public Optional<String> ownPattern() {
    return ownPattern;
  }

  /** Returns the replicas of the service that have a task on the node. */
  List<Slot> replicasOn(NodeId node) {
    return tasksOn(snapshot, node)
        .filter(task -> task.occupiesNode() && task.serviceId().equals(id))
        .map(Task::slot)
        .distinct()
        .toList();
  }

  /** Whether the {@code --with} rule of another service names this service. */
  public boolean hasFollowers() {
    return !followers.isEmpty();
  }

  /** Whether the node has a task whose {@code --with} rule names this service. */
  public boolean hasFollowersOn(NodeId node) {
    return followers.stream().anyMatch(other -> snapshot.tasksOn(node).load().activeOf(other) > 0);
  }

  /** Whether the node has the current data of a service whose {@code --with} names this service. */
  public boolean hasFollowerDataOn(NodeId node) {
    return VolumeIndex.members(
            snapshot.volumeIndex().byNode(), node, snapshot.table(StoredKinds.VOLUMES))
        .stream()
        .filter(copy -> copy.state() == NodeVolume.State.CURRENT)
        .flatMap(copy -> copy.services().stream())
        .anyMatch(name ->
            followers.contains(snapshot.servicesByName().getOrDefault(name, ServiceId.NONE)));
  }

  /** Returns the services that a service's {@code --with} rules name. */
  public static Stream<Service> targets(Snapshot snapshot, ServiceId service) {
    PlacementRules rules = snapshot.placementRules().getOrDefault(service, PlacementRules.NONE);
    return rules.with().stream()
        .flatMap(entry ->
            snapshot
                .serviceNamed(rules.resolve(entry, snapshot.servicesByName()::contains))
                .stream());
  }
}
