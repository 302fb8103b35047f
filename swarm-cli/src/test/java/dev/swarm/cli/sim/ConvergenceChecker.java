package dev.swarm.cli.sim;

import dev.swarm.cli.sim.PendingTask.Reason;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether the simulated cluster has converged to its desired state, and describes the first
 * difference. It does not rely on the production code's indexes or volume rules.
 */
final class ConvergenceChecker {
  private final Simulation simulation;
  private final Predicate<ServiceId> exempt;

  /**
   * @param exempt the services that need not converge
   */
  ConvergenceChecker(Simulation simulation, Predicate<ServiceId> exempt) {
    this.simulation = simulation;
    this.exempt = exempt;
  }

  /** Describes the first deviation from the desired state, or returns an empty string. */
  String missing() {
    Snapshot now = simulation.invariants().newest();
    for (SimManager manager : simulation.managers()) {
      String missing = missing(now, manager);
      if (!missing.isEmpty()) {
        return "m" + manager.index() + " " + missing;
      }
    }
    if (simulation.hosts().stream().anyMatch(SimWorkerHost::isRetired)) {
      return "a machine is still being replaced";
    }
    for (Node node : now.nodes().values()) {
      if (!node.isReady() && simulation.isHost(node.id())) {
        return "node " + node.id() + " is " + node.status().state();
      }
    }
    if (now.cluster().filter(c -> c.object().getRootCa().hasRootRotation()).isPresent()) {
      return "the root is still being rotated";
    }
    for (Service service :
        now.services().stream().sorted(Comparator.comparing(Service::id)).toList()) {
      String missing = exempt.test(service.id()) ? "" : missing(now, service);
      if (!missing.isEmpty()) {
        return "service " + service.id() + ": " + missing;
      }
    }
    for (Task task : now.tasks().values()) {
      String missing = exempt.test(task.serviceId()) ? "" : missing(now, task);
      if (!missing.isEmpty()) {
        return "task " + task.id() + " " + missing;
      }
    }
    if (VolumeOperations.all(now).anyMatch(VolumeOperation::isTransferring)) {
      return "a volume is still being moved or exported";
    }
    return ClusterVolumes.all(now)
        .flatMap(volume ->
            missing(now, volume).map(what -> "volume " + volume.name() + " " + what).stream())
        .findFirst()
        .orElseGet(() -> missingOnHosts(now));
  }

  private Optional<String> missing(Snapshot now, ClusterVolume volume) {
    if (!volume.state().hasInfo() || volume.state().getPendingDelete()) {
      return Optional.of("is still being created or removed: " + volume.state().getError());
    }
    Set<String> users = new TreeSet<>();
    volume.state().getUsesList().stream()
        .flatMap(use -> now.tasks().find(new TaskId(use.getTaskId())).stream())
        .filter(ConvergenceChecker::isWanted)
        .forEach(task -> users.add(now.nodeName(task.node())));
    return simulation.disks().withId(volume.state().getInfo().getVolumeId()).stream()
        .filter(_ -> !simulation.disks().invariant().mayHaveForgotten())
        .flatMap(disk ->
            simulation.hosts().stream()
                .filter(host ->
                    disk.attachedTo.contains(host.toString())
                        || host.engine().plugins().hasStaged(disk)))
        .filter(host -> !users.contains(host.toString()))
        .map(host -> "stays on " + host + " without a task")
        .findFirst();
  }

  private String missing(Snapshot now, SimManager manager) {
    Node node = now.nodes().get(manager.nodeId());
    boolean wanted = node == null || node.spec().getDesiredRole() == NodeRole.MANAGER;
    if (node != null && node.role() != node.spec().getDesiredRole()) {
      return "is a " + node.role() + ", not as it is wished";
    }
    if (simulation.raft().votes(manager.index()) != wanted) {
      return wanted ? "does not vote" : "still votes";
    }
    if (manager.process().isPresent() != wanted) {
      return wanted ? "does not run" : "still runs";
    }
    return manager.process().stream()
            .allMatch(process -> process.control().snapshot().index() == now.index())
        ? ""
        : "is behind";
  }

  private static String missing(Snapshot now, Task task) {
    if (!now.services().contains(task.serviceId())) {
      return "is left of a removed service";
    }
    Node node = now.nodes().get(task.node());
    boolean drained = node != null && node.spec().getAvailability() == Availability.DRAIN;
    // A failed move leaves its tasks running on the source.
    boolean stays =
        VolumeOperations.all(now)
                .anyMatch(move -> move.source().equals(task.node()) && move.isUnsuccessful())
            && (PlacementInvariant.staysWithData(now, task)
                || SidecarConvergence.staysWithGroup(now, task)
                || Neighbors.targets(now, task.serviceId()).findAny().isPresent());
    return drained && !stays && NodeCapacityInvariant.reservesResources(task)
        ? "is still on drained node " + task.node()
        : "";
  }

  private String missing(Snapshot now, Service service) {
    Map<Slot, List<Task>> slots = new HashMap<>();
    now.tasks().stream()
        .filter(task -> task.serviceId().equals(service.id()))
        .forEach(task -> slots.computeIfAbsent(task.slot(), s -> new ArrayList<>()).add(task));
    SidecarConvergence sidecars = new SidecarConvergence(simulation, now, service);
    Optional<String> apart = sidecars.missing();
    if (apart.isPresent()) {
      return apart.get();
    }
    boolean waits = false;
    int met = 0;
    Set<Slot> metSlots = new HashSet<>();
    for (Map.Entry<Slot, List<Task>> slot : slots.entrySet()) {
      List<Task> wanted = slot.getValue().stream().filter(t -> isWanted(t)).toList();
      boolean paused = isPaused(service);
      if (wanted.size() > 1 && !paused && wanted.stream().noneMatch(t -> waits(now, service, t))) {
        return wanted.size() + " tasks are wanted in slot " + slot.getKey();
      }
      for (Task task : wanted) {
        Optional<String> untrue =
            task.state() == TaskState.PENDING
                ? sidecars
                    .falseReason(task)
                    .map(Reason::name)
                    .or(new ClusterVolumeWait(simulation, now, task)::falseReason)
                : Optional.empty();
        if (untrue.isPresent()) {
          return "task %s %s%s (%s)"
              .formatted(task.id(), PendingTask.FALSE_REASON, untrue.get(), task.status().err());
        }
        boolean heldByPause = paused && task.desired() == TaskState.READY && wanted.size() > 1;
        if (task.state() != task.template().goal() && !waits(now, service, task) && !heldByPause) {
          return "task %s in slot %s is %s, wanted %s, and nothing keeps it (%s)"
              .formatted(
                  task.id(), slot.getKey(), task.state(), task.desired(), task.status().err());
        }
        waits |= waits(now, service, task);
      }
      if (!service.isCanary(slot.getKey())
          && (!wanted.isEmpty() || isFinished(service.at(slot.getKey()), slot.getValue()))) {
        met++;
        metSlots.add(slot.getKey());
      }
    }
    if (service.mode().isJob()) {
      return ""; // each of its tasks has ended, or waits for a reason
    }
    if (service.mode().isGlobal()) {
      for (Node node : now.nodes().values()) {
        if (isEligible(service, node)
            && sidecars.isWantedOn(node)
            && !metSlots.contains(new Slot.OnNode(node.id()))) {
          return "nothing is on node " + node.id();
        }
      }
    } else if (met != sidecars.replicas()) {
      return met + " slots are filled, " + sidecars.replicas() + " are asked for";
    }
    return missingUpdate(now, service, waits);
  }

  private static String missingUpdate(Snapshot now, Service service, boolean waits) {
    UpdateState state = service.updateStatus().map(s -> s.getState()).orElse(UpdateState.UNKNOWN);
    return switch (state) {
      case UPDATING, ROLLBACK_STARTED -> waits ? "" : "its update is not over";
      case PAUSED, ROLLBACK_PAUSED -> "";
      case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED ->
          now.tasks().stream()
                  .anyMatch(task ->
                      task.serviceId().equals(service.id())
                          && isWanted(task)
                          && !isGlobalOnPausedNode(now, task)
                          && !image(task)
                              .equals(service.spec().getTask().getContainer().getImage()))
              ? "it has tasks of an old spec"
              : "";
    };
  }

  private static boolean isGlobalOnPausedNode(Snapshot now, Task task) {
    return task.slot() instanceof Slot.OnNode
        && now.nodes()
            .find(task.node())
            .filter(node -> node.spec().getAvailability() == Availability.PAUSE)
            .isPresent();
  }

  private static String image(Task task) {
    return task.template().spec().getContainer().getImage();
  }

  static boolean isPaused(Service service) {
    return service
        .updateStatus()
        .filter(
            s -> s.getState() == UpdateState.PAUSED || s.getState() == UpdateState.ROLLBACK_PAUSED)
        .isPresent();
  }

  private static boolean isWanted(Task task) {
    return task.desired().number() <= TaskState.COMPLETE.number() && !task.state().isTerminal();
  }

  private static boolean isEligible(Service service, Node node) {
    return node.spec().getAvailability() == Availability.ACTIVE
        && PlacementInvariant.meets(node, service.spec().getTask().getPlacement());
  }

  /** Whether the slot's last task ended under this spec and the policy asks for no other. */
  private boolean isFinished(Service service, List<Task> tasks) {
    List<Task> newestLast =
        tasks.stream()
            .filter(task -> task.attempt().cause() != Cause.Plain.NODE_RETURNED)
            .filter(task -> task.attempt().cause() != Cause.Plain.MOVE_CANCELLED)
            .filter(task -> tasks.stream().noneMatch(other -> outlived(other, task)))
            .sorted(
                Comparator.comparingLong((Task t) -> t.meta().createdAtMillis())
                    .thenComparingLong(t -> t.meta().version()))
            .toList();
    if (newestLast.isEmpty()) {
      return false;
    }
    // An old task that outlived its cancelled replacement, or a rolled back update, determines the
    // outcome.

    Task last =
        newestLast.reversed().stream()
            .filter(task ->
                task == newestLast.getLast() || task.meta().version() >= service.specVersion())
            .filter(task -> hasCurrentSpec(service, task))
            .findFirst()
            .orElse(newestLast.getLast());
    boolean byItself =
        last.state() == TaskState.COMPLETE
            || last.state() == TaskState.FAILED
            || last.state() == TaskState.REJECTED;
    if (!byItself || !(hasCurrentSpec(service, last) || lostEndedTask(service, last))) {
      return false;
    }
    RestartPolicy policy = service.spec().getTask().getRestart();
    boolean never =
        service.spec().getTask().hasRestart() && policy.getCondition() == RestartCondition.NONE;
    boolean done =
        service.spec().getTask().hasRestart()
            && policy.getCondition() == RestartCondition.ON_FAILURE
            && last.state() == TaskState.COMPLETE;
    return never
        || done
        || (policy.getMaxAttempts() > 0
            && simulation.invariants().lifecycles().tasksEverInSlotOf(last)
                > policy.getMaxAttempts());
  }

  /** Whether a client has removed the record of the slot's task that ran the current spec. */
  private boolean lostEndedTask(Service service, Task older) {
    Set<String> removed =
        simulation
            .history()
            .operations()
            .flatMap(one -> one.messages(RemoveTaskRequest.class))
            .map(RemoveTaskRequest::getTaskId)
            .collect(Collectors.toSet());
    return simulation
        .history()
        .startedTasks()
        .filter(task ->
            removed.contains(task.getId()) && task.getServiceId().equals(service.id().value()))
        .anyMatch(task ->
            older.slot().equals(new Slot.Replica((int) task.getSlot()))
                && Container.image(task.getSpec())
                    .equals(Container.image(service.spec().getTask())));
  }

  /** A stand-in that was stopped before it ran leaves the outcome to the original. */
  private static boolean outlived(Task original, Task standIn) {
    long created = standIn.meta().createdAtMillis();
    return standIn.state() == TaskState.SHUTDOWN
        && !standIn.attempt().hasRun()
        && original.state() == TaskState.FAILED
        && original.meta().createdAtMillis() < created
        && original.meta().updatedAtMillis() > created;
  }

  static boolean hasCurrentSpec(Service service, Task task) {
    return withoutPlacement(task.template().spec())
            .equals(withoutPlacement(service.spec().getTask()))
        && task.template().endpoint().getSpec().equals(service.spec().getEndpoint());
  }

  private static TaskSpec withoutPlacement(TaskSpec spec) {
    return spec.toBuilder().clearPlacement().build();
  }

  private boolean waits(Snapshot now, Service service, Task task) {
    return task.state() == TaskState.PENDING
        && now.tasksIn(task.serviceId(), task.slot()).stream()
            .noneMatch(stopping -> !stopping.isRunnable() && stopping.occupiesNode())
        && now.nodes().stream()
            .filter(node -> task.node().isNone() || node.id().equals(task.node()))
            .filter(node -> new SidecarConvergence(simulation, now, service).allows(task, node))
            .filter(node -> volumesAllow(now, service, task, node))
            .noneMatch(node -> isEligible(service, node) && hasRoom(now, service, task, node));
  }

  /** Whether the task must take the node if it fits, at the latest when its delay has ended. */
  private boolean volumesAllow(Snapshot now, Service service, Task task, Node node) {
    PendingTask pending = new PendingTask(simulation, now, task);
    return !pending.isUnusable(node)
        && !pending.waitsForAddress()
        && !new ClusterVolumeWait(simulation, now, task).forbids(node)
        && !pending.waitsFor(Reason.RIVAL_COPIES, node)
        && !waitsForHostPath(now, service, task, node)
        && !pending.needsPathElsewhere(node)
        && !pending.lacksSharedMount(node)
        && !(pending.waitsForRemovedVolume()
            && (Mounts.rescheduleDelay(now, service.spec(), task).equals(Mounts.NEVER)
                || !Mounts.Kind.of(task.template().spec()).isLocal()
                || sharesVolume(now, service, task, node)))
        && pending
            .holders()
            .filter(holder -> !holder.id().equals(node.id()))
            .filter(holder ->
                listedCopies(now, task, holder)
                        .noneMatch(
                            copy -> copy.departs(service.name(), NodeVolume.Departure.WITHOUT_DATA))
                    || PlacementInvariant.meets(holder, service.spec().getTask().getPlacement()))
            .allMatch(holder -> mayLeave(now, service, task, holder, node));
  }

  /** Whether the task must go to the node, although the holder has its data. */
  private boolean mayLeave(Snapshot now, Service service, Task task, Node holder, Node node) {
    if (holder.drain().filter(Drain::keepVolumes).isPresent()) {
      return false;
    }
    if (Mounts.isLeft(now, holder)) {
      return holder.drain().filter(Drain::moveVolumes).isEmpty()
          || !waitsWithoutLimit(now, service, task, holder);
    }
    return !waitsWithoutLimit(now, service, task, holder) && !hasCopy(now, task, node);
  }

  /** With an unlimited delay, a replica stays with the host path that it wrote on another node. */
  private boolean waitsForHostPath(Snapshot now, Service service, Task task, Node node) {
    return Mounts.rescheduleDelay(now, service.spec(), task).equals(Mounts.NEVER)
        && Mounts.written(task.template().spec())
            .anyMatch(mount -> mount.getType() == Mount.Type.BIND)
        && now.nodes().stream()
            .filter(holder -> !holder.id().equals(node.id()) && !holder.isDrained())
            .filter(
                holder -> PlacementInvariant.meets(holder, service.spec().getTask().getPlacement()))
            .anyMatch(holder ->
                new PendingTask(simulation, now, task).waitsFor(Reason.HOST_PATH, holder));
  }

  /** Whether the node's engine, or {@code swarm volume ls}, has one of the task's volumes there. */
  boolean hasCopy(Snapshot now, Task task, Node node) {
    return listedCopies(now, task, node).findAny().isPresent()
        || simulation
            .host(node.id())
            .filter(host ->
                Mounts.localVolumes(task, node.id()).anyMatch(host.engine().data()::containsKey))
            .isPresent();
  }

  private static Stream<NodeVolume> listedCopies(Snapshot now, Task task, Node node) {
    return Mounts.localVolumes(task, node.id())
        .flatMap(
            name -> now.table(StoredKinds.VOLUMES).find(NodeVolume.id(name, node.id())).stream());
  }

  private boolean waitsWithoutLimit(Snapshot now, Service service, Task task, Node holder) {
    PendingTask pending = new PendingTask(simulation, now, task);
    Cause cause = task.attempt().cause();
    return Mounts.rescheduleDelay(now, service.spec(), task).equals(Mounts.NEVER)
        || cause.equals(new Cause.Drained(holder.id()))
        || cause.equals(new Cause.DrainDeadline(holder.id()))
        || (isPaused(service) && pending.waitsFor(Reason.PREVIOUS_TASK, holder))
        || pending.waitsFor(Reason.VOLUMES_APART, holder)
        || !PlacementInvariant.meets(holder, service.spec().getTask().getPlacement())
        || !Mounts.Kind.of(task.template().spec()).isLocal()
        || pending.waitsFor(Reason.RIVAL_COPIES, holder)
        || (holder.isReady() && !service.spec().getAnnotations().containsLabels(Mounts.DELAY_LABEL))
        || sharesVolume(now, service, task, holder)
        || new ClusterVolumeWait(simulation, now, task).forbids(holder)
        || pending.isUnusable(holder);
  }

  /** Whether another replica writes one of the task's volumes, so that a timeout would split it. */
  static boolean sharesVolume(Snapshot now, Service service, Task task, Node holder) {
    return now.services().stream()
        .anyMatch(other ->
            Mounts.written(other.spec().getTask())
                .filter(mount ->
                    !other.id().equals(service.id())
                        || mount.getVolumeOptions().getLabelsCount() > 0)
                .anyMatch(mount ->
                    Mounts.localVolumes(task, holder.id()).anyMatch(mount.getSource()::equals)));
  }

  static boolean hasRoom(Snapshot now, Service service, Task waiting, Node node) {
    long nanoCpus = 0;
    long memoryBytes = 0;
    long ofService = 0;
    Set<Integer> ports = new HashSet<>();
    for (Task task : now.tasks().values()) {
      if (task.node().equals(node.id()) && NodeCapacityInvariant.reservesResources(task)) {
        Resources reserved = task.template().spec().getResources().getReservations();
        nanoCpus += reserved.getNanoCpus();
        memoryBytes += reserved.getMemoryBytes();
        ofService += task.serviceId().equals(service.id()) && isWanted(task) ? 1 : 0;
        task.template().endpoint().getPortsList().stream()
            .filter(NodeCapacityInvariant::isFixedHostPort)
            .forEach(p -> ports.add(p.getPublishedPort()));
      }
    }
    Resources wants = waiting.template().spec().getResources().getReservations();
    Resources has = node.description().getResources();
    Placement placement = service.spec().getTask().getPlacement();
    return Neighbors.of(now, service).allow(node.id())
        && (wants.getNanoCpus() == 0 || nanoCpus + wants.getNanoCpus() <= has.getNanoCpus())
        && (wants.getMemoryBytes() == 0
            || memoryBytes + wants.getMemoryBytes() <= has.getMemoryBytes())
        && (placement.getMaxReplicas() == 0 || ofService < placement.getMaxReplicas())
        && waiting.template().endpoint().getPortsList().stream()
            .filter(NodeCapacityInvariant::isFixedHostPort)
            .map(PortConfig::getPublishedPort)
            .noneMatch(ports::contains);
  }

  private String missingOnHosts(Snapshot now) {
    for (SimWorkerHost host : simulation.hosts()) {
      Set<String> wanted = new TreeSet<>();
      now.tasks().stream()
          .filter(task -> task.node().equals(host.nodeId()) && task.state() == TaskState.RUNNING)
          .filter(ConvergenceChecker::isWanted)
          .forEach(task -> wanted.add(task.id().value()));
      Set<String> running = host.engine().running();
      host.application()
          .ifPresent(copy -> copy.running().forEach(task -> running.add(task.getId())));
      if (!Objects.equals(wanted, running)) {
        return "%s should run %s, it runs %s".formatted(host, wanted, running);
      }
      String missing = simulation.has(Feature.NETWORKS) ? missingNetworks(now, host) : "";
      if (!missing.isEmpty()) {
        return missing;
      }
    }
    return "";
  }

  private String missingNetworks(Snapshot now, SimWorkerHost host) {
    NetworkView wanted = simulation.invariants().networksOf(host.nodeId(), now.index());
    NetworkView applied = host.dataPlane().applied();
    if (!ViewChange.between(applied, wanted).networks().isEmpty()) {
      return "%s lacks the network change %s".formatted(host, ViewChange.between(applied, wanted));
    }
    Set<String> running = new TreeSet<>();
    simulation.hosts().forEach(each -> running.addAll(each.engine().running()));
    return applied.networks().values().stream()
        .flatMap(state -> state.endpoints().stream())
        .filter(endpoint -> endpoint.serves() && !running.contains(endpoint.task().value()))
        .findFirst()
        .map(dead -> host + " sends to " + dead.task() + ", which does not run")
        .orElse("");
  }
}
