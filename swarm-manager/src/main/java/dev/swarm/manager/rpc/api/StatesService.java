package dev.swarm.manager.rpc.api;

import dev.swarm.core.report.health.ListedStates;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.GetStatesRequest;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.StatesGrpc;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Implements the States gRPC service. */
public final class StatesService extends StatesGrpc.StatesImplBase {
  private final Requests requests;
  private final Function<Snapshot, StateReport> states;
  private final Runnable refreshProbes;
  private final Executor executor;

  /**
   * Creates the service.
   *
   * @param refreshProbes starts a health check if one is due, without waiting for it
   * @param executor builds responses, off the control loop
   */
  public StatesService(
      Requests requests,
      Function<Snapshot, StateReport> states,
      Runnable refreshProbes,
      Executor executor) {
    this.requests = requests;
    this.states = states;
    this.refreshProbes = refreshProbes;
    this.executor = executor;
  }

  @Override
  public void getStates(GetStatesRequest request, StreamObserver<StateReport> observer) {
    if (request.getPolling()) {
      refreshProbes.run();
    }
    new LinearizableReader(requests, executor)
        .list(state -> ListedStates.of(states.apply(state), request.getKind()), observer);
  }
}
