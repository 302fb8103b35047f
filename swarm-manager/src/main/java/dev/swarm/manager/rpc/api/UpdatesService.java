package dev.swarm.manager.rpc.api;

import dev.swarm.core.orchestration.canary.UpdateControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateActionResponse;
import dev.swarm.v1.UpdatesGrpc;
import io.grpc.stub.StreamObserver;

/** Implements the Updates gRPC service, which promotes, pauses and resumes updates. */
public final class UpdatesService extends UpdatesGrpc.UpdatesImplBase {
  private final Requests requests;

  public UpdatesService(Requests requests) {
    this.requests = requests;
  }

  @Override
  public void promoteService(
      UpdateActionRequest request, StreamObserver<UpdateActionResponse> observer) {
    Replies.submit(requests, UpdateControl.promote(request), observer);
  }

  @Override
  public void promoteStack(
      PromoteStackRequest request, StreamObserver<UpdateActionResponse> observer) {
    Replies.submit(requests, UpdateControl.promote(request), observer);
  }

  @Override
  public void pauseUpdate(
      UpdateActionRequest request, StreamObserver<UpdateActionResponse> observer) {
    Replies.submit(requests, UpdateControl.pause(request), observer);
  }

  @Override
  public void resumeUpdate(
      UpdateActionRequest request, StreamObserver<UpdateActionResponse> observer) {
    Replies.submit(requests, UpdateControl.resume(request), observer);
  }
}
