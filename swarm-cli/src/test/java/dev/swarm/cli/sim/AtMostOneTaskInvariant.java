package dev.swarm.cli.sim;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Task;

/**
 * Checks that a task of a service with {@code --on-disconnect} never starts while another task of
 * the same slot is still running on any node. The guarantee needs an engine whose stops work.
 */
record AtMostOneTaskInvariant(Simulation simulation) {
  void started(Task task, SimWorkerHost host) {
    if (!hasOnDisconnect(task) || task.getSlot() == 0 || !nodesCanStopTasks()) {
      return;
    }
    for (SimWorkerHost other : simulation.hosts()) {
      other
          .engine()
          .inSlotOf(task)
          .filter(AtMostOneTaskInvariant::hasOnDisconnect)
          .filter(beside -> isGuaranteed(new TaskId(beside.getId())))
          .ifPresent(beside ->
              simulation.reportViolation(
                  "task %s runs on %s beside %s on %s, which was to be alone"
                      .formatted(task.getId(), host, beside.getId(), other)));
    }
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
