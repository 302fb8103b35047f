package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.declaration.DeclarationControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.ApplicationsGrpc;
import dev.swarm.v1.DeclareServiceRequest;
import dev.swarm.v1.DeclareServiceResponse;
import io.grpc.stub.StreamObserver;

/** Implements the Applications gRPC service, which stores an application's declarations. */
public final class ApplicationsService extends ApplicationsGrpc.ApplicationsImplBase {
  private final Requests requests;

  public ApplicationsService(Requests requests) {
    this.requests = requests;
  }

  @Override
  public void declareService(
      DeclareServiceRequest request, StreamObserver<DeclareServiceResponse> observer) {
    Replies.submit(requests, DeclarationControl.declare(request), observer);
  }
}
