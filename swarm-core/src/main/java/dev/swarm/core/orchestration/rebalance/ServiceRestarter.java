package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.SlotReconciler;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RestartServiceRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles {@code swarm service restart}. */
public final class ServiceRestarter {
  private ServiceRestarter() {}

  /** Marks the service's tasks, or those on one node, for a restart under the update policy. */
  public static Decision<MovePlan> restart(RestartServiceRequest request) {
    return (draft, context) -> {
      Service service = draft.services().get(new ServiceId(request.getServiceId()));
      if (service == null) {
        return Verdict.reject(Refuse.notFound("service", request.getServiceId()));
      }
      NodeId node = new NodeId(request.getNodeId());
      if (!node.isNone() && !draft.nodes().contains(node)) {
        return Verdict.reject(Refuse.notFound("node", node.value()));
      }
      Instant until =
          request.hasCreatedUntil() ? Durations.toJava(request.getCreatedUntil()) : Instant.MAX;
      if (request.getExited() && !service.mode().isJob()) {
        return Refuse.unless(
                MoveRequests.refusal(draft, "start service " + service.name()),
                () -> startExited(service, node, until))
            .decide(draft, context);
      }
      List<Task> tasks = liveTasks(draft, service, node);
      Optional<Rejection> refused =
          MoveRequests.refusal(draft, "restart service " + service.name())
              .or(() ->
                  obstacle(draft, service, node, tasks)
                      .map(why ->
                          Refuse.precondition(
                              "cannot restart service " + service.name() + ": " + why)));

      return refused.isPresent()
          ? Verdict.reject(refused.get())
          : mark(draft, tasks, until, context.now());
    };
  }

  private static Decision<MovePlan> startExited(Service service, NodeId node, Instant until) {
    return (draft, context) -> {
      MovePlan.Builder plan =
          MovePlan.newBuilder().setStartedAtMillis(context.now().toEpochMilli());
      List<Change> changes = new ArrayList<>();
      for (Slot slot : draft.tasksOf(service.id()).resting().keys().stream().sorted().toList()) {
        Task last = draft.tasksIn(service.id(), slot).getLast();
        if ((node.isNone() || last.node().equals(node))
            && !last.meta().createdAt().isAfter(until)) {
          SlotReconciler.startAgain(draft, service, slot, context.now())
              .ifPresent(create -> {
                create.materialize(draft, context, changes::add);
                plan.addMoves(MoveRequests.describe(draft, last, create.node()));
              });
        }
      }
      MovePlan reply = plan.build();
      return changes.size() > MoveRequests.MOVES_MAX
          ? Verdict.reject(
              Refuse.precondition(
                  "cannot start service %s: more than %d tasks have exited; use 'swarm service update --force %1$s'"
                      .formatted(service.name(), MoveRequests.MOVES_MAX)))
          : Verdict.accept(changes, _ -> reply);
    };
  }

  /** Returns each replica's oldest task that should run, if it is on a reachable node. */
  private static List<Task> liveTasks(Snapshot snapshot, Service service, NodeId node) {
    return snapshot.tasksOf(service.id()).runnable().keys().stream()
        .sorted()
        .flatMap(
            slot -> snapshot.tasksIn(service.id(), slot).stream().filter(Task::isRunnable).limit(1))
        .filter(task -> task.occupiesNode() && !EngineOutage.isDownOrHidden(snapshot, task))
        // A task that waits for its restart delay has not started, so a move cannot restart it.
        .filter(
            task -> !task.isHeld() || snapshot.slot(service.id(), task.slot()).move().isPresent())
        .filter(task -> node.isNone() || task.node().equals(node))
        .toList();
  }

  private static Optional<String> obstacle(
      Snapshot snapshot, Service service, NodeId node, List<Task> tasks) {
    if (service.mode().isJob()) {
      return Optional.of(
          "it is a job; run it again with 'swarm service %s %s'"
              .formatted(JobRuns.isScheduled(service) ? "run" : "update --force", service.name()));
    }
    if (service.isUpdating()) {
      return Optional.of("an update is in progress; wait until it has finished");
    }
    if (UpdateRules.hasSlotsToUpdate(snapshot, service)) {
      return Optional.of("its update is paused or about to begin; finish it or roll it back first");
    }
    if (tasks.isEmpty()) {
      return Optional.of(
          node.isNone()
              ? "it has no running task; start new tasks with 'swarm service update --force %s'"
                  .formatted(service.name())
              : "it has no running task on node " + snapshot.nodeName(node));
    }
    return tasks.size() > MoveRequests.MOVES_MAX
        ? Optional.of(
            "it has more than %d tasks; use --node, or 'swarm service update --force %s'"
                .formatted(MoveRequests.MOVES_MAX, service.name()))
        : Optional.empty();
  }

  private static Verdict<MovePlan> mark(
      Snapshot snapshot, List<Task> tasks, Instant until, Instant now) {
    MovePlan.Builder plan = MovePlan.newBuilder().setStartedAtMillis(now.toEpochMilli());
    List<Change> changes = new ArrayList<>();
    for (Task task : tasks) {
      if (task.meta().createdAt().isAfter(until)) {
        continue;
      }
      plan.addMoves(MoveRequests.describe(snapshot, task, task.node()));
      // Otherwise the task is being replaced already.
      if (TaskMoves.canMove(snapshot, task)) {
        changes.add(TaskMoves.restart(task));
      }
    }
    MovePlan reply = plan.build();
    return Verdict.accept(changes, _ -> reply);
  }
}
