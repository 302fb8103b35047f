package dev.swarm.cli.sim;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;

/**
 * Checks that a task of a service with {@code --on-disconnect} never starts while another task of
 * the same slot is still running on any node. The guarantee needs a working daemon and engine.
 */
record AtMostOneTaskInvariant(Simulation world) {
  void started(Task task, SimWorkerHost host) {
    if (!hasOnDisconnect(task)
        || task.getSlot() == 0
        || world.faults().daemonsStalled()
        || world.has(Feature.ENGINES_FAIL)) {
      return;
    }
    for (SimWorkerHost other : world.hosts()) {
      other
          .engine()
          .inSlotOf(task)
          .filter(AtMostOneTaskInvariant::hasOnDisconnect)
          .filter(beside -> isGuaranteed(new TaskId(beside.getId())))
          .ifPresent(
              beside ->
                  world.reportViolation(
                      "task %s runs on %s beside %s on %s, which was to be alone"
                          .formatted(task.getId(), host, beside.getId(), other)));
    }
  }

  private static boolean hasOnDisconnect(Task task) {
    return OnDisconnect.of(task.getServiceAnnotations()).isPresent();
  }

  /**
   * Returns whether the guarantee covers this task. It does not after a scale-down or removal, or
   * if the current or previous spec uses start-first.
   */
  private boolean isGuaranteed(TaskId beside) {
    Snapshot now = world.invariants().newest();
    return now.tasks()
        .find(beside)
        .filter(task -> task.desired() != TaskState.REMOVE)
        .flatMap(task -> now.services().find(task.serviceId()))
        .filter(service -> !startsFirst(service.spec()))
        .filter(service -> service.previous().filter(AtMostOneTaskInvariant::startsFirst).isEmpty())
        .isPresent();
  }

  private static boolean startsFirst(ServiceSpec spec) {
    return spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
        || spec.getRollback().getOrder() == UpdateOrder.START_FIRST;
  }
}
