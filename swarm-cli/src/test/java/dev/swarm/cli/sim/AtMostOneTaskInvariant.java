package dev.swarm.cli.sim;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Task;
import java.util.stream.Stream;

/**
 * Checks that a task of a workload, or of a service with {@code --on-disconnect}, never starts
 * while another task of the same slot is still running on any node. The guarantee needs an engine
 * whose stops work.
 */
record AtMostOneTaskInvariant(Simulation simulation) {
  void started(Task task, SimWorkerHost host) {
    if (!hasOnDisconnect(task) || !nodesCanStopTasks()) {
      return;
    }
    checkReplacedService(task, host);
    if (task.getSlot() == 0) {
      return;
    }
    for (SimWorkerHost other : simulation.hosts()) {
      runningInSlotOf(task, other)
          .filter(AtMostOneTaskInvariant::hasOnDisconnect)
          .filter(beside -> isGuaranteed(new TaskId(beside.getId())))
          .forEach(beside ->
              simulation.reportViolation(
                  "task %s runs on %s beside %s on %s, which was to be alone"
                      .formatted(task.getId(), host, beside.getId(), other)));
    }
  }

  /** A workload whose mode changes has a new service, which must not overlap the former one. */
  private void checkReplacedService(Task task, SimWorkerHost host) {
    if (!task.getSpec().getGeneric().getKind().equals(SimApplicationEngine.RUNTIME)) {
      return;
    }
    String name = task.getServiceAnnotations().getName();
    simulation.hosts().stream()
        .flatMap(other -> other.application().stream())
        .flatMap(copy -> copy.running().stream())
        .filter(AtMostOneTaskInvariant::hasOnDisconnect)
        .filter(other -> other.getServiceAnnotations().getName().equals(name))
        .filter(other -> !other.getServiceId().equals(task.getServiceId()))
        .forEach(other ->
            simulation.reportViolation(
                "task %s runs on %s beside %s of the former service %s"
                    .formatted(task.getId(), host, other.getId(), name)));
  }

  private static Stream<Task> runningInSlotOf(Task task, SimWorkerHost host) {
    Stream<Task> embedded =
        host.application().stream()
            .flatMap(copy -> copy.running().stream())
            .filter(other -> other.getServiceId().equals(task.getServiceId()))
            .filter(other -> other.getSlot() == task.getSlot());
    return Stream.concat(host.engine().inSlotOf(task).stream(), embedded);
  }

  /**
   * Whether a running task with {@code --on-disconnect} must stop before the managers replace it.
   */
  boolean covers(Task task) {
    return nodesCanStopTasks() && isGuaranteed(new TaskId(task.getId()));
  }

  private boolean nodesCanStopTasks() {
    return !simulation.has(Feature.ENGINES_FAIL);
  }

  private static boolean hasOnDisconnect(Task task) {
    return OnDisconnect.of(task.getServiceAnnotations()).isPresent();
  }

  /**
   * Returns whether the guarantee covers this task. It does not after the removal of its service.
   */
  private boolean isGuaranteed(TaskId beside) {
    Snapshot now = simulation.invariants().newest();
    return now.tasks()
        .find(beside)
        .flatMap(task -> now.services().find(task.serviceId()))
        .isPresent();
  }
}
