package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the containers of each node: none starts while a stopping container writes the same
 * volume, and with stop-first updates two tasks of one slot never run together.
 */
final class ContainerOverlapInvariant implements InvariantChecker.Invariant {
  static final String SAME_VOLUME = "still writes its volume";
  static final String SAME_SLOT = "of the same slot still runs";

  private final Simulation simulation;

  /** Services that ever asked for start-first, whose tasks may overlap. */
  private final Set<String> startFirst = new HashSet<>();

  /** A task that its node restarts without a manager has already run beside the other writers. */
  private final Set<String> haveRun = new HashSet<>();

  ContainerOverlapInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  void continueAfter(ContainerOverlapInvariant earlier) {
    startFirst.addAll(earlier.startFirst);
    haveRun.addAll(earlier.haveRun);
  }

  void started(Task task) {
    haveRun.add(task.getId());
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Service service : after.services().values()) {
      if (service.spec().getUpdate().getOrder() == UpdateOrder.START_FIRST
          || service.spec().getRollback().getOrder() == UpdateOrder.START_FIRST) {
        startFirst.add(service.id().value());
      }
    }
  }

  /**
   * Checks a request to start {@code task}.
   *
   * @param stopping the running containers that the engine has been asked to stop
   */
  void starting(Task task, SimWorkerHost host, List<Task> stopping) {
    stopping.stream()
        .filter(_ -> !haveRun.contains(task.getId()))
        .filter(other -> !Collections.disjoint(written(task), written(other)))
        .forEach(other -> broken(task, host, other, SAME_VOLUME));
    if (!startFirst.contains(task.getServiceId())) {
      host.engine().inSlotOf(task).ifPresent(other -> broken(task, host, other, SAME_SLOT));
    }
  }

  private static List<String> written(Task task) {
    return Mounts.written(task.getSpec()).map(mount -> Mounts.source(mount, task)).toList();
  }

  private void broken(Task task, SimWorkerHost host, Task other, String what) {
    simulation.reportViolation(
        "task %s starts on %s while %s %s".formatted(task.getId(), host, other.getId(), what));
  }
}
