package dev.swarm.manager.rpc.api;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.revision.DataVersionControl;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.operation.deploy.StackTakeovers;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.ListRevisionsResponse;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RemoveRevisionsResponse;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import dev.swarm.v1.StackRevision;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Implements the Revisions gRPC service: secret and config versions, and stack revisions. */
public final class RevisionsService extends RevisionsGrpc.RevisionsImplBase {
  private final Requests requests;
  private final LinearizableReader reader;
  private final SecretDriverCheck drivers;

  /**
   * Creates the service.
   *
   * @param answers builds the responses of reads that had to wait
   */
  public RevisionsService(Requests requests, Executor answers) {
    this(requests, answers, ManagedPlugins.NONE);
  }

  /** Creates a service that accepts secrets whose driver is among {@code plugins}. */
  public RevisionsService(Requests requests, Executor answers, ManagedPlugins plugins) {
    this.drivers = new SecretDriverCheck(plugins);
    this.requests = requests;
    this.reader = new LinearizableReader(requests, answers);
  }

  @Override
  public void applyData(ApplyDataRequest request, StreamObserver<ApplyDataResponse> observer) {
    Replies.submit(
        requests, drivers.guard(request.getSecret(), DataVersionControl.apply(request)), observer);
  }

  @Override
  public void rotateData(RotateDataRequest request, StreamObserver<RotateDataResponse> observer) {
    Replies.submit(requests, DataVersionControl.rotate(request), observer);
  }

  @Override
  public void recordRevision(
      RecordRevisionRequest request, StreamObserver<RecordRevisionResponse> observer) {
    Permissions caller = Replies.caller();
    // A separate request, because a rejected one changes nothing and the client deploys anyway.
    CompletionStage<Boolean> superseded =
        request.getCause() == StackRevision.Cause.BASELINE
            ? requests.submit(caller.guard(StackTakeovers.supersede(request.getStack())))
            : CompletableFuture.completedStage(true);
    Replies.answer(
        superseded.thenCompose(
            _ -> requests.submit(caller.guard(StackRevisionControl.record(request)))),
        observer);
  }

  @Override
  public void finishRevision(
      FinishRevisionRequest request, StreamObserver<RecordRevisionResponse> observer) {
    Replies.submit(requests, StackRevisionControl.finish(request), observer);
  }

  @Override
  public void listRevisions(
      ListRevisionsRequest request, StreamObserver<ListRevisionsResponse> observer) {
    reader.query(snapshot -> StackRevisionControl.list(snapshot, request), observer);
  }

  @Override
  public void removeRevisions(
      RemoveRevisionsRequest request, StreamObserver<RemoveRevisionsResponse> observer) {
    Replies.submit(requests, StackTakeovers.forget(request), observer);
  }

  @Override
  public void rollBackStack(
      RollBackStackRequest request, StreamObserver<RollBackStackResponse> observer) {
    // The answer to a repeated request must name the first attempt's deploy.
    Optional<String> deployId = Optional.of(RequestIds.current().id()).filter(id -> !id.isEmpty());
    Replies.submit(
        requests,
        DataGate.guard(request.getKeepData(), StackTakeovers.rollBack(request, deployId)),
        observer);
  }
}
