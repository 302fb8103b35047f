package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.adopt.AdoptionReport.Restart;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Predicts the effect of an adoption on tasks, from the plans that the controllers make for the
 * imported state.
 *
 * @param restarts the running tasks that are stopped
 * @param revived the services that get a new task in a slot whose tasks have all ended
 */
record RestartForecast(List<Restart> restarts, Set<ServiceId> revived) {
  static RestartForecast of(AdoptionScope scope, Instant now) {
    Snapshot before = scope.state();
    Map<TaskId, String> reasons = new HashMap<>();
    scope.localTasks().forEach(task -> reasons.put(task.id(), localReason(scope, task)));

    Snapshot held =
        DockerImport.begin(
            scope.docker(), scope.self().certificate(), scope.facts().hasEngine(), now);
    Snapshot after =
        held.apply(held.index() + 1, held.at(), DockerImport.resuming(held)).snapshot();
    Set<ServiceId> revived = new HashSet<>();
    List<Command> commands =
        Controllers.ALL
            .all(after)
            .flatMap(key -> Controllers.ALL.reconcile(after, key, after.at()).commands().stream())
            .toList();
    for (Command command : commands) {
      if (command instanceof Command.Make(Change.AdvanceTask advance, Cause cause)
          && stops(advance)) {
        before
            .tasks()
            .find(advance.id())
            .filter(RestartForecast::isRunning)
            .ifPresent(task -> reasons.putIfAbsent(task.id(), reason(before, task, cause)));
      } else if (command instanceof Command.Create create) {
        List<Task> slot = before.tasksIn(create.service(), create.slot());
        if (!slot.isEmpty()
            && slot.stream().noneMatch(Task::isRunnable)
            && !isNewlyEligible(before, create)) {
          revived.add(create.service());
        }
      }
    }
    before.tasks().stream()
        .filter(task -> isRunning(task) && !task.serviceId().isNone())
        .forEach(task -> addIfOutdated(before, task, reasons));

    return new RestartForecast(
        reasons.keySet().stream()
            .flatMap(id -> before.tasks().find(id).stream())
            .sorted(
                Comparator.comparing((Task task) -> task.template().service().getName())
                    .thenComparing(Task::slot)
                    .thenComparing(Task::id))
            .map(task -> restart(before, task, reasons.getOrDefault(task.id(), "")))
            .toList(),
        revived);
  }

  private static boolean isRunning(Task task) {
    return task.isRunnable() && task.state() == TaskState.RUNNING;
  }

  private static boolean stops(Change.AdvanceTask advance) {
    return !advance.desired().isRunnable()
        || advance.status().filter(status -> status.state().isTerminal()).isPresent();
  }

  /** A demotion can make a node eligible for a global service, also under Docker. */
  private static boolean isNewlyEligible(Snapshot before, Command.Create create) {
    return before
        .nodes()
        .find(create.node())
        .flatMap(node ->
            before
                .services()
                .find(create.service())
                .filter(service ->
                    service.template().policy().constraints().stream()
                        .anyMatch(constraint -> !constraint.matches(node))))
        .isPresent();
  }

  private static String localReason(AdoptionScope scope, Task task) {
    if (!scope.keepsLocalTasks()) {
      return task.slot() instanceof Slot.Replica
          ? "Docker Engine stops, and this node is drained; the task moves to another node"
          : "Docker Engine stops, and this node is drained; the task is not replaced";
    }
    return task.template().jobIteration().isPresent()
        ? "Docker Engine stops; the unfinished job task runs again on the same node"
        : "Docker Engine stops; the task starts again on the same node";
  }

  private static String reason(Snapshot before, Task task, Cause cause) {
    boolean demoted =
        before
            .nodes()
            .find(task.node())
            .filter(node -> node.role() == NodeRole.MANAGER)
            .isPresent();
    return cause instanceof Cause.ConstraintUnmet unmet && demoted
        ? "once the node is demoted, it no longer meets the constraint " + unmet.constraint()
        : cause.words(before::nodeName);
  }

  /** A rolling update replaces only a few tasks in its first plan. */
  private static void addIfOutdated(Snapshot before, Task task, Map<TaskId, String> reasons) {
    Service service = before.services().get(task.serviceId());
    if (service != null
        && !service.template().isCurrent(task)
        && !isPaused(service)
        && !UpdateRules.skips(service, task.slot(), before.nodes()::get)) {
      reasons.putIfAbsent(
          task.id(),
          service.isUpdating()
              ? "the service's update or rollback continues"
              : "the task's spec differs from the service's, so a rolling update replaces it");
    }
  }

  static boolean isPaused(Service service) {
    UpdateState state = UpdateRules.state(service);
    return state == UpdateState.PAUSED || state == UpdateState.ROLLBACK_PAUSED;
  }

  private static Restart restart(Snapshot state, Task task, String reason) {
    String service = task.template().service().getName();
    // Like Docker, count the completions of a job from 0.
    String slot =
        task.slot() instanceof Slot.Replica(int number)
                && task.template().jobIteration().isPresent()
            ? Integer.toString(number - 1)
            : task.slot().toString();
    return new Restart(
        task.id().value(), service + "." + slot, service, state.nodeName(task.node()), reason);
  }
}
