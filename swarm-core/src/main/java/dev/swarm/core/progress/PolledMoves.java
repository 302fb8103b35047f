package dev.swarm.core.progress;

import dev.swarm.core.model.FailureMessages;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.Progress;
import dev.swarm.v1.TaskMove;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the progress of a rebalance or restart from polls of its services. Not thread-safe. */
public final class PolledMoves {
  private final MovePlan plan;
  private final Map<String, List<TaskMove>> activeByService = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();

  public PolledMoves(MovePlan plan) {
    this.plan = plan;
    plan.getMovesList().forEach(move -> activeByService.put(move.getServiceId(), List.of()));
  }

  /** Returns the IDs of the services that must be polled again. */
  public List<String> unfinished() {
    return List.copyOf(activeByService.keySet());
  }

  /**
   * Records a poll of one service.
   *
   * @param running the IDs of the service's tasks that should run; needed only if no move remains
   */
  public void update(String service, ListMovesResponse moves, Set<String> running) {
    if (moves.getRemaining() > 0) {
      activeByService.put(service, moves.getActiveList());
      return;
    }
    activeByService.remove(service);
    for (TaskMove move : plan.getMovesList()) {
      // The failures also cover replicas that this plan did not move.
      moves.getFailuresList().stream()
          .filter(failure -> FailureMessages.isOfMove(failure, move.getName()))
          .forEach(problems::add);
      if (running.contains(move.getTaskId())) {
        problems.add(move.getName() + " was not replaced and still runs on " + move.getFromNode());
      }
    }
  }

  /** Records that a service was removed, together with its moves. */
  public void removed(String service) {
    activeByService.remove(service);
  }

  /** Returns a message for each replacement that failed and each task that was not replaced. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** A problem is a failure only once the moves of all services have ended. */
  public Progress progress() {
    if (activeByService.isEmpty()) {
      return problems.isEmpty()
          ? Progresses.done()
          : Progresses.failed(String.join("\n", problems));
    }
    return Progresses.waitingForAll(
        activeByService.values().stream()
            .flatMap(List::stream)
            .map(move -> move.getName() + ": " + move.getStatus())
            .toList());
  }
}
