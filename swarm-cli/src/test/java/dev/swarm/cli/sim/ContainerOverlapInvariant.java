package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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

  /**
   * For each task that has begun to mount cluster volumes, the tasks that were meant to run then.
   * It may write beside them, even if one is told to stop before the mounts are ready.
   */
  private final Map<String, Set<String>> peers = new HashMap<>();

  ContainerOverlapInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  void continueAfter(ContainerOverlapInvariant earlier) {
    startFirst.addAll(earlier.startFirst);
    haveRun.addAll(earlier.haveRun);
    peers.putAll(earlier.peers);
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
    for (var task : after.tasks().values()) {
      if (task.state() == TaskState.STARTING
          && Mounts.clusterVolumes(task.template().spec()).findAny().isPresent()) {
        peers.computeIfAbsent(task.id().value(), _ -> runnable(after));
      }
    }
  }

  private static Set<String> runnable(Snapshot state) {
    return state.tasks().values().stream()
        .filter(task -> task.isRunnable())
        .map(task -> task.id().value())
        .collect(Collectors.toSet());
  }

  /**
   * Checks a request to start {@code task}.
   *
   * @param stopping the running containers that the engine has been asked to stop
   */
  void starting(Task task, SimWorkerHost host, List<Task> stopping) {
    stopping.stream()
        .filter(_ -> !haveRun.contains(task.getId()))
        .filter(other -> !peers.getOrDefault(task.getId(), Set.of()).contains(other.getId()))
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
