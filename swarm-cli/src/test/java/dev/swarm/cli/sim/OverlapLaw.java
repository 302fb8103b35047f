package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the containers of each node: none starts while a stopping container writes the same
 * volume, and with stop-first updates two tasks of one slot never run together.
 */
final class OverlapLaw implements Laws.Law {
  static final String SAME_VOLUME = "still writes its volume";
  static final String SAME_SLOT = "of the same slot still runs";

  private final World world;

  /** Services that ever asked for start-first, whose tasks may overlap. */
  private final Set<String> startFirst = new HashSet<>();

  OverlapLaw(World world) {
    this.world = world;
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
  void starting(Task task, SimHost host, List<Task> stopping) {
    String volume = writtenVolume(task);
    stopping.stream()
        .filter(other -> !volume.isEmpty() && volume.equals(writtenVolume(other)))
        .forEach(other -> broken(task, host, other, SAME_VOLUME));
    if (!startFirst.contains(task.getServiceId())) {
      host.engine().inSlotOf(task).ifPresent(other -> broken(task, host, other, SAME_SLOT));
    }
  }

  private static String writtenVolume(Task task) {
    StatefulSpecs.Kind kind = StatefulSpecs.Kind.of(task.getSpec());
    if (kind == StatefulSpecs.Kind.OWN_VOLUME) {
      return task.getServiceId() + "." + task.getSlot();
    }
    return kind.writes() ? kind.name() : "";
  }

  private void broken(Task task, SimHost host, Task other, String what) {
    world.broken(
        "task %s starts on %s while %s %s".formatted(task.getId(), host, other.getId(), what));
  }
}
