package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a project's task that starts beside a serving one counts as running only after its
 * container has passed its health check, or has listened for the monitor period. Only a running
 * task gets requests and stops its predecessor.
 */
final class ReadinessInvariant implements InvariantChecker.Invariant {
  static final String NOT_READY = "before its container is ready";

  /** A node's clock may run fast. */
  private static final int MONITOR_PERCENT_MIN = 90;

  /** A new task's predecessor, and the shortest monitor period that its service has had since. */
  private record Handover(TaskId old, Duration monitor) {}

  private final Simulation simulation;
  private final Map<TaskId, Handover> open = new HashMap<>();

  ReadinessInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    Map<TaskId, Handover> earlier = Map.copyOf(open);
    open.clear();
    for (Task task : after.tasks().values()) {
      Service service = after.services().get(task.serviceId());
      if (service == null || !isGated(after, task)) {
        continue;
      }
      Duration monitor = UpdateRules.policy(service).monitor();
      boolean assignedNow = before.tasks().find(task.id()).filter(Task::isDispatched).isEmpty();
      Optional<Handover> handover =
          assignedNow
              ? predecessor(after, task).map(old -> new Handover(old.id(), monitor))
              : Optional.ofNullable(earlier.get(task.id()));
      // The entry that reports the new task as running can also stop the old one.
      Snapshot state = task.state() == TaskState.RUNNING ? before : after;
      handover
          .filter(
              one -> state.tasks().find(one.old()).filter(old -> serves(state, old)).isPresent())
          .map(one -> new Handover(one.old(), Collections.min(List.of(monitor, one.monitor()))))
          .ifPresent(one -> follow(task, one));
    }
  }

  private static boolean isGated(Snapshot state, Task task) {
    return task.desired() == TaskState.RUNNING
        && task.occupiesNode()
        && ProjectLabels.isProject(task.template().service())
        && !SlotAttempts.isStandIn(task)
        && state.nodes().find(task.node()).filter(Node::runsDaemon).isPresent();
  }

  private static Optional<Task> predecessor(Snapshot state, Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .filter(old -> !old.id().equals(task.id()) && serves(state, old))
        .findFirst();
  }

  private static boolean serves(Snapshot state, Task task) {
    return task.isRunnable()
        && task.state() == TaskState.RUNNING
        && state.nodes().find(task.node()).filter(node -> !node.isDown()).isPresent();
  }

  private void follow(Task task, Handover handover) {
    if (task.state() != TaskState.RUNNING) {
      open.put(task.id(), handover);
      return;
    }
    Duration required = handover.monitor().multipliedBy(MONITOR_PERCENT_MIN).dividedBy(100);
    boolean routed =
        task.template().service().containsLabels(DomainRoute.LABEL) && !task.networks().isEmpty();
    boolean early =
        simulation
            .host(task.node())
            .filter(host -> host.engine().wasUnready(task.id().value(), routed, required))
            .isPresent();
    if (early) {
      simulation.reportViolation(
          "task %s takes over from %s %s".formatted(task.id(), handover.old(), NOT_READY));
    }
  }
}
