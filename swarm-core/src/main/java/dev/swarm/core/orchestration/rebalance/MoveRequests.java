package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.FailureMessages;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.TaskMove;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The limits and the progress report that rebalancing and restarting have in common. */
public final class MoveRequests {
  /** The most moves per request; they must fit into one Raft entry. */
  static final int MOVES_MAX = 10_000;

  private static final int LISTED_MAX = 100;

  private MoveRequests() {}

  /** Returns why the cluster cannot move tasks now, if it cannot. */
  static Optional<Rejection> refusal(Snapshot snapshot, String operation) {
    return OrchestrationPause.of(snapshot)
        .map(pause -> Refuse.precondition(pause.refusal(operation)));
  }

  /** Reports the progress of a service's rebalance or restart. */
  public static Verdict<ListMovesResponse> list(
      Snapshot snapshot, ListMovesRequest request, Instant now) {
    Service service = snapshot.services().get(new ServiceId(request.getServiceId()));
    if (service == null) {
      return Verdict.reject(Refuse.notFound("service", request.getServiceId()));
    }
    List<TaskMoves.Progress> moves =
        TaskMoves.of(snapshot, service.id(), now).stream()
            .filter(progress -> progress.move().kind() != Move.Kind.DRAIN)
            .toList();
    ListMovesResponse.Builder response = ListMovesResponse.newBuilder().setRemaining(moves.size());
    List<TaskMoves.Progress> started =
        moves.stream().filter(progress -> progress.phase() != TaskMoves.Phase.QUEUED).toList();
    // If no move has started, the first one says what they all wait for.
    (started.isEmpty() ? moves.stream().limit(1) : started.stream().limit(LISTED_MAX))
        .forEach(progress -> response.addActive(describe(snapshot, service, progress)));
    if (moves.isEmpty()) {
      response.addAllFailures(failures(snapshot, service, request.getSinceMillis()));
    }
    ListMovesResponse reply = response.build();
    return Verdict.accept(List.of(), _ -> reply);
  }

  private static List<String> failures(Snapshot snapshot, Service service, long since) {
    return snapshot.tasksOf(service.id()).slots().keys().stream()
        .sorted()
        .flatMap(slot ->
            snapshot.tasksIn(service.id(), slot).stream()
                .filter(task -> task.meta().createdAtMillis() >= since && showsAnExit(task))
                .limit(1))
        .limit(LISTED_MAX)
        .map(task ->
            FailureMessages.ofMove(
                name(snapshot, service, task.slot()),
                snapshot.nodeName(task.node()),
                hasFailed(task) ? task.maskedError() : TaskPhrase.REPLACEMENT_EXITED.text()))
        .toList();
  }

  /** Whether the task exited by itself, or replaces such a task, which may have been pruned. */
  private static boolean showsAnExit(Task task) {
    return hasFailed(task) || task.state() == TaskState.COMPLETE || task.attempt().restart();
  }

  static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  static TaskMove describe(Snapshot snapshot, Task task, NodeId target) {
    Service service = snapshot.services().find(task.serviceId()).orElseThrow();
    return describe(snapshot, service, task.slot(), task.id(), task.node(), target).build();
  }

  private static TaskMove describe(
      Snapshot snapshot, Service service, TaskMoves.Progress progress) {
    Move move = progress.move();
    return describe(snapshot, service, progress.slot(), move.task(), move.from(), move.target())
        .setStatus(progress.waitingFor())
        .build();
  }

  private static TaskMove.Builder describe(
      Snapshot snapshot, Service service, Slot slot, TaskId task, NodeId from, NodeId to) {
    return TaskMove.newBuilder()
        .setServiceId(service.id().value())
        .setTaskId(task.value())
        .setName(name(snapshot, service, slot))
        .setFromNode(snapshot.nodeName(from))
        .setToNode(snapshot.nodeName(to));
  }

  private static String name(Snapshot snapshot, Service service, Slot slot) {
    return service.name()
        + "."
        + (slot instanceof Slot.OnNode(NodeId node) ? snapshot.nodeName(node) : slot);
  }
}
