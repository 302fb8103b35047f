package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.progress.PolledMoves;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.TaskMovesGrpc.TaskMovesBlockingStub;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The operations that replace a service's tasks under its update policy, without changing its spec.
 * The managers carry out a plan on their own; use {@link #await} to wait for the result.
 */
@PublicApi
public final class Moves {
  private final RetryingManagerConnection connection;

  Moves(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Returns the moves that {@link #rebalance} would make, and changes nothing.
   *
   * @param services names or IDs; none for all replicated services
   * @throws NotFoundException if a service does not exist
   */
  public MovePlan planRebalance(String... services) {
    Arguments.notNull("services", services);
    return rebalance(true, services);
  }

  /**
   * Starts the fewest moves that even out each service across the nodes. After a lost response, the
   * plan lists the services whose moves have already begun as skipped.
   *
   * @param services names or IDs; none for all replicated services
   * @throws NotFoundException if a service does not exist
   */
  public MovePlan rebalance(String... services) {
    Arguments.notNull("services", services);
    return rebalance(false, services);
  }

  private MovePlan rebalance(boolean dryRun, String... services) {
    RebalanceRequest.Builder request = RebalanceRequest.newBuilder().setDryRun(dryRun);
    for (String service : services) {
      request.addServiceIds(new Services(connection).get(service).getId());
    }
    return call(connection, stub -> stub.rebalance(request.build()));
  }

  /**
   * Restarts a service's tasks, like {@code swarm service restart}.
   *
   * @throws NotFoundException if the service does not exist
   */
  public MovePlan restart(String service) {
    Arguments.notNull("service", service);
    return restartOn(service, "");
  }

  /**
   * Restarts a service's tasks on one node.
   *
   * @throws NotFoundException if the service or the node does not exist
   */
  public MovePlan restart(String service, String node) {
    Arguments.notNull("service", service, "node", node);
    return restartOn(service, new Nodes(connection).get(node).getId());
  }

  private MovePlan restartOn(String service, String nodeId) {
    String id = new Services(connection).get(service).getId();
    RestartServiceRequest.Builder request =
        RestartServiceRequest.newBuilder().setServiceId(id).setNodeId(nodeId);
    // A retry after a lost response must not restart the replacements.
    tasksOf(id).stream()
        .map(task -> task.getMeta().getCreatedAt())
        .max(Comparator.comparing(at -> Durations.toJava(at)))
        .ifPresent(request::setCreatedUntil);
    return call(connection, stub -> stub.restartService(request.build()));
  }

  /**
   * Waits until the plan's moves have finished.
   *
   * @throws RolloutFailedException if a replacement failed or a task was not replaced
   * @throws WaitTimeoutException if the timeout expires; the moves continue
   */
  public void await(MovePlan plan, Duration timeout) {
    Arguments.notNull("plan", plan, "timeout", timeout);
    PolledMoves moves = new PolledMoves(plan);
    var request = ListMovesRequest.newBuilder().setSinceMillis(plan.getStartedAtMillis());
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "tasks to be replaced",
            poll -> {
              moves
                  .unfinished()
                  .forEach(id -> new Moves(poll).update(moves, request.setServiceId(id).build()));
              return moves;
            },
            PolledMoves::progress,
            problems -> new RolloutFailedException(problems, null));
  }

  private void update(PolledMoves moves, ListMovesRequest request) {
    String service = request.getServiceId();
    try {
      ListMovesResponse listed = call(connection, stub -> stub.listMoves(request));
      List<Task> tasks = listed.getRemaining() > 0 ? List.of() : tasksOf(service);
      moves.update(
          service,
          listed,
          tasks.stream()
              .filter(task -> task.getDesiredState() == TaskState.RUNNING)
              .map(Task::getId)
              .collect(Collectors.toSet()));
    } catch (NotFoundException e) {
      moves.removed(service);
    }
  }

  private List<Task> tasksOf(String service) {
    return new Tasks(connection).matching(filters -> filters.addServiceIds(service));
  }

  private static <R> R call(
      RetryingManagerConnection connection, Function<TaskMovesBlockingStub, R> request) {
    return connection.callService(TaskMovesGrpc::newBlockingStub, request);
  }
}
