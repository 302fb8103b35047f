package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a drain stops a running start-first replica only after its replacement has run or the
 * deadline has passed, and that a paced drain stays within each service's update parallelism.
 */
final class DrainInvariant implements InvariantChecker.Invariant {
  static final String NO_REPLACEMENT = "before a replacement runs";
  static final String TOO_PARALLEL = "exceeds its update parallelism";

  private final Simulation simulation;

  DrainInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    if (after.nodes().stream().allMatch(node -> node.drain().isEmpty())) {
      return;
    }
    for (Service service : after.services().values()) {
      // One entry may change the service before or after it changes a task.
      if (before
          .services()
          .find(service.id())
          .filter(old -> old.spec().equals(service.spec()))
          .isPresent()) {
        checkStops(before, after, service);
        checkParallelism(before, after, service);
      }
    }
  }

  /** Returns the drain of a live node, if it was the same during the whole entry. */
  private static Optional<Drain> drainOf(Snapshot before, Snapshot after, NodeId id) {
    List<Optional<Drain>> drains =
        Stream.of(before, after)
            .map(snapshot ->
                snapshot
                    .nodes()
                    .find(id)
                    .filter(node -> node.isDrained() && !node.isDown())
                    .flatMap(Node::drain))
            .distinct()
            .toList();
    return drains.size() == 1
        ? drains.getFirst().filter(drain -> after.at().isBefore(drain.deadline()))
        : Optional.empty();
  }

  private void checkStops(Snapshot before, Snapshot after, Service service) {
    if (service.spec().getUpdate().getOrder() != UpdateOrder.START_FIRST) {
      return;
    }
    for (Task task : after.tasks().values()) {
      Cause cause = task.attempt().cause();
      boolean stopped =
          task.serviceId().equals(service.id())
              && task.slot() instanceof Slot.Replica
              && !task.isRunnable()
              && (cause instanceof Cause.Drained || cause instanceof Cause.DrainDeadline)
              && OnDisconnect.of(task.template().service()).isEmpty()
              && !stopsFirst(after, service, task)
              && SidecarInvariant.sidecars(after, service).stream()
                  .noneMatch(sidecar ->
                      sidecar.mode().isJob()
                          || sidecar.spec().getTask().getContainer().getMountsCount() > 0)
              && before.tasks().find(task.id()).filter(DrainInvariant::serves).isPresent()
              && drainOf(before, after, task.node())
                  .filter(drain -> !drain.stopUnplaceable())
                  .isPresent();
      if (stopped
          && after.tasksIn(service.id(), task.slot()).stream()
              .noneMatch(other -> mayTakeOver(before, other, task))) {
        simulation.reportViolation(
            "task %s is stopped by a drain %s".formatted(task.id(), NO_REPLACEMENT));
      }
    }
  }

  /** The only writer of its data stops first, and so does a task whose volume cannot move. */
  private static boolean stopsFirst(Snapshot state, Service service, Task task) {
    TaskSpec spec = task.template().spec();
    return state.featureLevel() >= Mounts.SAFE_LEVEL
        && (Mounts.localVolumes(spec).findAny().isPresent()
            || Mounts.written(spec)
                .anyMatch(mount ->
                    WrittenData.isSingleReplica(service.spec())
                        || mount.getSource().contains("{{")));
  }

  private static boolean serves(Task task) {
    return task.isRunnable() && task.state() == TaskState.RUNNING;
  }

  /** A held replacement was created before the service changed to start-first. */
  private static boolean mayTakeOver(Snapshot before, Task other, Task old) {
    return !other.id().equals(old.id())
        && before
            .tasks()
            .find(other.id())
            .filter(
                earlier -> earlier.isRunnable() && (other.attempt().hasRun() || earlier.isHeld()))
            .isPresent();
  }

  private void checkParallelism(Snapshot before, Snapshot after, Service service) {
    long limit = service.spec().hasUpdate() ? service.spec().getUpdate().getParallelism() : 1;
    int begun = 0;
    for (Slot slot : after.tasksOf(service.id()).slots().keys()) {
      Optional<Move> earlier = before.slot(service.id(), slot).move();
      Optional<Move> move =
          after.slot(service.id(), slot).move().filter(found -> found.isDrain() && found.started());
      boolean alone =
          before.tasksIn(service.id(), slot).stream().filter(Task::isRunnable).count() == 1;
      if (alone
          && earlier.filter(Move::started).isEmpty()
          && move.flatMap(found -> drainOf(before, after, found.from()))
              .filter(Drain::paced)
              .isPresent()) {
        begun++;
      }
    }
    if (limit > 0 && begun > limit) {
      simulation.reportViolation(
          "service %s %s: a drain begins %d moves".formatted(service.id(), TOO_PARALLEL, begun));
    }
  }
}
