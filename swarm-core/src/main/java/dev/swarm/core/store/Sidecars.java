package dev.swarm.core.store;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Relates {@linkplain Sidecar sidecars} to their owners: their services, slots and tasks. */
public final class Sidecars {
  static final TableIndex<Service, String> BY_OWNER =
      TableIndex.byEach(service ->
          Sidecar.of(service.spec().getAnnotations()).map(Sidecar::owner).stream().toList());

  private Sidecars() {}

  /** One replica of a sidecar. */
  public record Replica(Service service, Slot slot) {}

  /** Whether any service is a sidecar. */
  public static boolean anyIn(Snapshot snapshot) {
    return !snapshot.services().groups(BY_OWNER).isEmpty();
  }

  public static boolean isSidecar(Service service) {
    return Sidecar.isSet(service.spec().getAnnotations());
  }

  /** A task keeps the labels that it was created with, so it can differ from its service. */
  public static boolean isSidecar(Task task) {
    return Sidecar.isSet(task.template().service());
  }

  /**
   * Returns the owner of a service with these labels. A name can pass to another stack's service at
   * any time, so every use compares the stacks.
   */
  public static Optional<Service> owner(Snapshot snapshot, Annotations sidecar) {
    return Sidecar.of(sidecar)
        .flatMap(found -> snapshot.serviceNamed(found.owner()))
        .filter(owner -> Sidecar.mayJoin(sidecar, owner.spec().getAnnotations()));
  }

  public static Optional<Service> owner(Snapshot snapshot, Service sidecar) {
    return owner(snapshot, sidecar.spec().getAnnotations());
  }

  /** Returns the owner, that service's owner and so on. */
  public static List<Service> owners(Snapshot snapshot, Annotations sidecar) {
    List<Service> owners = new ArrayList<>();
    Optional<Service> next = owner(snapshot, sidecar);
    while (next.isPresent() && !owners.contains(next.get())) {
      owners.add(next.get());
      next = owner(snapshot, next.get());
    }
    return owners;
  }

  /** Returns the direct sidecars of a service with this name and these labels, by name. */
  public static List<Service> of(Snapshot snapshot, Annotations owner) {
    if (snapshot.services().count(BY_OWNER, owner.getName()) == 0) {
      return List.of();
    }
    return snapshot
        .services()
        .in(BY_OWNER, owner.getName())
        .filter(sidecar -> Sidecar.mayJoin(sidecar.spec().getAnnotations(), owner))
        .filter(sidecar -> !isInCycle(snapshot, sidecar))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  public static List<Service> of(Snapshot snapshot, Service owner) {
    return of(snapshot, owner.spec().getAnnotations());
  }

  /** Admission rejects a cycle, but an adopted swarm can bring any labels. */
  private static boolean isInCycle(Snapshot snapshot, Service service) {
    return owners(snapshot, service.spec().getAnnotations()).contains(service);
  }

  /** Returns the service's sidecars and their own sidecars, each after its owner. */
  public static List<Service> allOf(Snapshot snapshot, Service owner) {
    List<Service> direct = of(snapshot, owner);
    if (direct.isEmpty()) {
      return direct;
    }
    List<Service> all = new ArrayList<>(direct);
    direct.forEach(sidecar -> all.addAll(allOf(snapshot, sidecar)));
    return all;
  }

  /** Whether two of the service's tasks would compete for data or for an address. */
  public static boolean isExclusive(Service sidecar) {
    TaskSpec task = sidecar.spec().getTask();
    return Storage.of(task) != Storage.NONE
        || FixedAddress.isUsedBy(task)
        || OnDisconnect.of(sidecar.spec().getAnnotations()).isPresent();
  }

  /**
   * Whether one of the sidecars that move with the service is {@linkplain #isExclusive exclusive}.
   */
  public static boolean hasExclusive(Snapshot snapshot, Service owner) {
    return allOf(snapshot, owner).stream().anyMatch(Sidecars::isExclusive);
  }

  /** Whether the sidecar gets a second task while its owner has two. */
  public static boolean mayOverlap(Service sidecar) {
    return !sidecar.mode().isJob() && !isExclusive(sidecar);
  }

  /**
   * Returns a replicated service's number of replicas. A sidecar has at least one for each replica
   * of its owner, unless it is scaled to zero or is exclusive.
   */
  public static int replicas(Snapshot snapshot, Service service) {
    int own = service.mode().slots();
    return followedOwner(snapshot, service)
        .map(owner -> Math.max(own, replicas(snapshot, owner)))
        .orElse(own);
  }

  private static Optional<Service> followedOwner(Snapshot snapshot, Service sidecar) {
    return owner(snapshot, sidecar)
        .filter(owner -> owner.mode() instanceof ServiceMode.Replicated)
        .filter(_ -> sidecar.mode() instanceof ServiceMode.Replicated(int replicas) && replicas > 0)
        .filter(_ -> !isExclusive(sidecar) && !isInCycle(snapshot, sidecar));
  }

  /** Returns the slots that a replicated sidecar must fill: its owner's, then the lowest others. */
  public static Set<Slot> wantedSlots(Snapshot snapshot, Service sidecar) {
    List<Slot> ofOwner =
        owner(snapshot, sidecar)
            .filter(owner -> !owner.mode().isGlobal())
            .map(owner -> filledSlots(snapshot, owner))
            .orElse(List.of());
    int own = sidecar.mode().slots();
    int wanted = followedOwner(snapshot, sidecar).isPresent() ? Math.max(own, ofOwner.size()) : own;
    int count = Math.min(wanted, TaskLimit.slotsPerService(snapshot));
    Set<Slot> slots = new LinkedHashSet<>(ofOwner.subList(0, Math.min(count, ofOwner.size())));
    for (int number = 1; slots.size() < count; number++) {
      slots.add(new Slot.Replica(number));
    }
    return slots;
  }

  /** Returns the owner's slots in order, including canaries and replicas whose task has ended. */
  private static List<Slot> filledSlots(Snapshot snapshot, Service owner) {
    ServiceTasks tasks = snapshot.tasksOf(owner.id());
    Stream<Slot> ended =
        tasks.resting().keys().stream()
            .filter(
                slot -> snapshot.tasksIn(owner.id(), slot).getLast().desired() != TaskState.REMOVE)
            .sorted()
            .limit(Math.max(0, replicas(snapshot, owner) - tasks.runnable().size()));
    return Stream.concat(tasks.runnable().keys().stream(), ended).sorted().toList();
  }

  /**
   * Returns the owner's slot that a sidecar's slot runs beside: the same one if it exists.
   * Additional replicas are divided among the owner's.
   */
  public static Slot ownerSlot(Snapshot snapshot, Service owner, Slot slot) {
    if (!(slot instanceof Slot.Replica) || snapshot.tasksOf(owner.id()).runnable().contains(slot)) {
      return slot;
    }
    return ownerSlot(filledSlots(snapshot, owner), slot);
  }

  private static Slot ownerSlot(List<Slot> filled, Slot slot) {
    return slot instanceof Slot.Replica(int number)
            && !filled.isEmpty()
            && Collections.binarySearch(filled, slot) < 0
        ? filled.get((number - 1) % filled.size())
        : slot;
  }

  /**
   * Returns the replicas of the owner's direct sidecars that run beside one of its slots. A sidecar
   * that is scaled to zero counts too, because it may have data.
   */
  public static List<Replica> beside(Snapshot snapshot, Service owner, Slot slot) {
    List<Replica> replicas = new ArrayList<>();
    for (Service sidecar : of(snapshot, owner)) {
      slotsBeside(snapshot, sidecar, owner, slot)
          .forEach(own -> replicas.add(new Replica(sidecar, own)));
    }
    return replicas;
  }

  /** Like {@link #beside}, with the sidecars' own sidecars. */
  public static List<Replica> allBeside(Snapshot snapshot, Service owner, Slot slot) {
    List<Replica> all = new ArrayList<>();
    for (Replica replica : beside(snapshot, owner, slot)) {
      all.add(replica);
      all.addAll(allBeside(snapshot, replica.service(), replica.slot()));
    }
    return all;
  }

  private static List<Slot> slotsBeside(
      Snapshot snapshot, Service sidecar, Service owner, Slot slot) {
    int own = Math.max(1, sidecar.mode().slots());
    if (sidecar.mode().isGlobal()
        || (followedOwner(snapshot, sidecar).isPresent() && own <= owner.mode().slots())) {
      return List.of(slot);
    }
    List<Slot> filled = filledSlots(snapshot, owner);
    Stream<Slot> slots;
    if (sidecar.mode().isJob()) {
      slots = IntStream.rangeClosed(1, own).mapToObj(Slot.Replica::new);
    } else if (sidecar.mode().slots() == 0) {
      slots = Stream.of(filled.isEmpty() ? new Slot.Replica(1) : filled.getFirst());
    } else {
      slots = wantedSlots(snapshot, sidecar).stream();
    }
    return slots.filter(one -> ownerSlot(filled, one).equals(slot)).toList();
  }

  /** Whether a sidecar can stay with the task: it is on a node, should run and has not ended. */
  public static boolean isLive(Task owner) {
    return owner.isRunnable() && owner.occupiesNode();
  }

  /** Returns the live task that a sidecar's task has joined. */
  public static Optional<Task> joinedTask(Snapshot snapshot, Task sidecar) {
    return snapshot.tasks().find(sidecar.attempt().ownerTask()).filter(Sidecars::isLive);
  }

  /**
   * Returns the task that a new task of the sidecar's slot joins: the newest that may start, or
   * else one that is being prepared.
   */
  public static Optional<Task> taskToJoin(Snapshot snapshot, Service owner, Slot slot) {
    List<Task> live =
        snapshot.tasksIn(owner.id(), ownerSlot(snapshot, owner, slot)).reversed().stream()
            .filter(Sidecars::isLive)
            .toList();
    return Stream.concat(live.stream().filter(task -> !task.isHeld()), live.stream()).findFirst();
  }

  /** Returns the sidecars' tasks that are bound to {@code owner}, in any state, and theirs. */
  public static List<Task> boundTo(Snapshot snapshot, Task owner) {
    if (snapshot.services().count(BY_OWNER, owner.template().service().getName()) == 0) {
      return List.of();
    }
    List<Task> bound = new ArrayList<>();
    for (Task task : snapshot.tasksOnInOrder(owner.node()).toList()) {
      if (task.attempt().ownerTask().equals(owner.id())) {
        bound.add(task);
        bound.addAll(boundTo(snapshot, task));
      }
    }
    return bound;
  }
}
