package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainReport;
import dev.swarm.core.orchestration.drain.DrainRisks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.v1.VolumeMove;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** Implements the Drains gRPC service. Predictions and reports run off the control loop. */
public final class DrainService extends DrainsGrpc.DrainsImplBase {
  private final Requests requests;
  private final WhatIfService whatIf;
  private final UnaryOperator<VolumeMove> addProgress;
  private final Clock clock;
  private final Executor executor;

  public DrainService(
      Requests requests,
      WhatIfService whatIf,
      UnaryOperator<VolumeMove> addProgress,
      Clock clock,
      Executor executor) {
    this.requests = requests;
    this.whatIf = whatIf;
    this.addProgress = addProgress;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainStatus> observer) {
    var _ =
        requests
            .read()
            .whenCompleteAsync(
                (snapshot, failure) -> {
                  if (failure == null) {
                    drainNode(snapshot, DrainControl.completed(snapshot, request), observer);
                  } else {
                    observer.onError(Replies.status(failure).asRuntimeException());
                  }
                },
                Context.current().fixedContextExecutor(executor));
  }

  private void drainNode(
      Snapshot snapshot, DrainNodeRequest request, StreamObserver<DrainStatus> observer) {
    RetriedRequest retried = RequestIds.current();
    Attribution attribution = Attribution.current();
    Optional<Rejection> invalid = DrainControl.check(snapshot, request);
    if (invalid.isPresent() || DrainRisks.areAccepted(request)) {
      startUnless(invalid, retried, request, observer);
      return;
    }
    var _ =
        whatIf
            .simulate((backlog, timedOut) ->
                DrainControl.check(backlog.snapshot(), request)
                    .or(() ->
                        DrainRisks.refusal(
                            backlog.snapshot(),
                            request,
                            WhatIf.drain(backlog, request, clock.now(), timedOut))))
            .whenComplete((refusal, failure) -> {
              if (failure == null) {
                attribution.run(() -> startUnless(refusal, retried, request, observer));
              } else {
                observer.onError(Replies.status(failure).asRuntimeException());
              }
            });
  }

  private void startUnless(
      Optional<Rejection> refusal,
      RetriedRequest retried,
      DrainNodeRequest request,
      StreamObserver<DrainStatus> observer) {
    if (refusal.isPresent()) {
      observer.onError(Replies.status(refusal.get()).asRuntimeException());
    } else {
      Replies.answer(
          requests
              .submit(retried.once(DrainControl.start(request)))
              .thenComposeAsync(
                  started ->
                      report(started.state(), request.getNodeId())
                          .thenApply(status ->
                              status.toBuilder().addAllWarnings(started.warnings()).build()),
                  executor),
          observer);
    }
  }

  @Override
  public void getDrainStatus(GetDrainStatusRequest request, StreamObserver<DrainStatus> observer) {
    Replies.answer(
        requests.read().thenComposeAsync(state -> report(state, request.getNodeId()), executor),
        observer);
  }

  private DrainStatus withProgress(DrainStatus status) {
    return status.toBuilder()
        .clearVolumeMoves()
        .addAllVolumeMoves(status.getVolumeMovesList().stream().map(addProgress).toList())
        .build();
  }

  private CompletionStage<DrainStatus> report(Snapshot snapshot, String id) {
    return snapshot
        .nodes()
        .find(new NodeId(id))
        .map(node ->
            CompletableFuture.completedStage(
                withProgress(DrainReport.of(snapshot, node, clock.now()))))
        .orElseGet(() ->
            CompletableFuture.failedStage(new RejectedException(Refuse.notFound("node", id))));
  }
}
