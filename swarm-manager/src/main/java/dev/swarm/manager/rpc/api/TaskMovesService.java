package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.orchestration.rebalance.MoveRequests;
import dev.swarm.core.orchestration.rebalance.Rebalancer;
import dev.swarm.core.orchestration.rebalance.ServiceRestarter;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.TaskMovesGrpc;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Implements the TaskMoves gRPC service, which rebalances and restarts services. */
public final class TaskMovesService extends TaskMovesGrpc.TaskMovesImplBase {
  private final Requests requests;
  private final Clock clock;
  private final Executor planner;

  /**
   * Creates the service.
   *
   * @param planner runs the planning, which may take too long for an event loop
   */
  public TaskMovesService(Requests requests, Clock clock, Executor planner) {
    this.requests = requests;
    this.clock = clock;
    this.planner = planner;
  }

  @Override
  public void rebalance(RebalanceRequest request, StreamObserver<MovePlan> observer) {
    CompletionStage<Decision<MovePlan>> planned =
        requests.read().thenApplyAsync(now -> Rebalancer.plan(now, request, clock.now()), planner);
    Replies.answer(
        planned.thenApply(Attribution.current()::of).thenCompose(requests::submit), observer);
  }

  @Override
  public void restartService(RestartServiceRequest request, StreamObserver<MovePlan> observer) {
    Replies.submit(requests, ServiceRestarter.restart(request), observer);
  }

  @Override
  public void listMoves(ListMovesRequest request, StreamObserver<ListMovesResponse> observer) {
    new LinearizableReader(requests, planner)
        .query(now -> MoveRequests.list(now, request, clock.now()), observer);
  }
}
