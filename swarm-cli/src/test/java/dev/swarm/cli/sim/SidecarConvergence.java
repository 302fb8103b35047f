package dev.swarm.cli.sim;

import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a sidecar has settled beside its owner, and whether either may keep waiting. */
record SidecarConvergence(Simulation simulation, Snapshot now, Service service) {
  /** Returns the number of replicas that a replicated service must have. */
  int replicas() {
    int own = service.mode().slots();
    return SidecarInvariant.owner(now, service)
        .filter(owner -> follows(owner) && own > 0)
        .map(owner -> Math.max(own, of(owner).replicas() + owner.canaries().size()))
        .orElse(own);
  }

  private boolean follows(Service owner) {
    return owner.mode() instanceof ServiceMode.Replicated
        && service.mode() instanceof ServiceMode.Replicated
        && !SidecarInvariant.writes(service);
  }

  private SidecarConvergence of(Service other) {
    return new SidecarConvergence(simulation, now, other);
  }

  private boolean isSidecar() {
    return SidecarInvariant.isSidecar(service.spec().getAnnotations());
  }

  /** Whether a global service needs a task on the node, as far as its owner decides. */
  boolean isWantedOn(Node node) {
    return !isSidecar() || ownerTasks().anyMatch(task -> task.node().equals(node.id()));
  }

  private Stream<Task> ownerTasks() {
    return SidecarInvariant.owner(now, service).stream().flatMap(this::liveTasks);
  }

  private Stream<Task> liveTasks(Service of) {
    return now.tasks().stream()
        .filter(
            task -> task.serviceId().equals(of.id()) && task.isRunnable() && task.occupiesNode());
  }

  /** Describes a task without its owner's task, or an owner's replica without its sidecar. */
  Optional<String> missing() {
    if (!isSidecar()) {
      return Optional.empty();
    }
    List<TaskId> owners = ownerTasks().map(Task::id).toList();
    Optional<Task> alone =
        liveTasks(service).filter(task -> !owners.contains(task.attempt().ownerTask())).findAny();
    if (alone.isPresent()) {
      return Optional.of("task %s has outlived its owner's task".formatted(alone.get().id()));
    }
    boolean followsAll =
        service.mode().slots() > 0
            && SidecarInvariant.owner(now, service).filter(this::follows).isPresent();
    return ownerTasks()
        .filter(owner -> followsAll && !hasSidecar(owner))
        .findAny()
        .map(owner -> "the owner's task %s has no sidecar".formatted(owner.id()));
  }

  /** The other checks judge a sidecar that is pending or has ended. */
  private boolean hasSidecar(Task owner) {
    List<Task> tasks = now.tasksIn(service.id(), owner.slot());
    return !tasks.isEmpty()
        && tasks.stream()
            .filter(task -> task.isRunnable() && task.occupiesNode())
            .flatMap(task -> now.tasks().find(task.attempt().ownerTask()).stream())
            .allMatch(joined -> joined.slot().equals(owner.slot()));
  }

  /** Whether the task's owner and sidecars let it take the node. */
  boolean allows(Task task, Node node) {
    if (isSidecar()) {
      List<Task> owners = ownerTasks().toList();
      boolean hasOwn =
          SidecarInvariant.owner(now, service)
              .filter(owner -> !now.tasksIn(owner.id(), task.slot()).isEmpty())
              .isPresent();
      // An additional replica joins one of the owner's, which the checker does not predict.
      boolean beside =
          hasOwn
              ? owners.stream()
                  .filter(owner -> owner.slot().equals(task.slot()))
                  .map(Task::node)
                  .distinct()
                  .toList()
                  .equals(List.of(node.id()))
              : owners.size() == 1
                  && SidecarInvariant.owner(now, service).orElseThrow().mode().slots() == 1
                  && owners.getFirst().node().equals(node.id());
      if (!beside || !isNative(node)) {
        return false;
      }
    }
    return service.mode().isGlobal()
        || SidecarInvariant.sidecars(now, service).stream()
            .allMatch(sidecar -> suits(sidecar, task, node));
  }

  private boolean suits(Service sidecar, Task owner, Node node) {
    String error = owner.status().err();
    TaskSpec spec = sidecar.spec().getTask();
    boolean waitsForData =
        spec.getContainer().getMountsCount() > 0 && !error.startsWith("no suitable node (");
    boolean lacksRoom = spec.getResources().hasReservations() && error.contains("for the sidecars");
    return !waitsForData
        && !lacksRoom
        && (sidecar.mode().slots() == 0
            || (isNative(node) && PlacementInvariant.meets(node, spec.getPlacement())));
  }

  private boolean isNative(Node node) {
    return simulation.host(node.id()).filter(host -> host.engine().isNative()).isPresent();
  }

  /** Whether the task's status is true of its own data, or of the data of one of its sidecars. */
  Optional<PendingTask.Reason> falseReason(Task task) {
    Optional<PendingTask.Reason> own = new PendingTask(simulation, now, task).falseReason();
    boolean ofSidecar =
        SidecarInvariant.sidecars(now, service).stream()
            .map(sidecar ->
                new Task(
                    task.id(),
                    task.meta(),
                    sidecar.template(),
                    task.slot(),
                    NodeId.NONE,
                    task.desired(),
                    task.status()))
            .anyMatch(trial -> new PendingTask(simulation, now, trial).falseReason().isEmpty());
    // The volumes that are apart may belong to different services.
    boolean apart =
        own.equals(Optional.of(PendingTask.Reason.VOLUMES_APART))
            && task.status().err().contains("its owner");
    return ofSidecar || apart ? Optional.empty() : own;
  }

  /** Whether the task or one of its group stays on a drained node until a volume has moved. */
  static boolean staysWithGroup(Snapshot now, Task task) {
    Service service = now.services().get(task.serviceId());
    return service != null
        && (SidecarInvariant.isSidecar(task.template().service())
            || (now.nodes()
                    .find(task.node())
                    .flatMap(Node::drain)
                    .filter(Drain::moveVolumes)
                    .isPresent()
                && SidecarInvariant.sidecars(now, service).stream()
                    .anyMatch(sidecar ->
                        Mounts.localVolumes(sidecar.spec().getTask()).findAny().isPresent())));
  }
}
