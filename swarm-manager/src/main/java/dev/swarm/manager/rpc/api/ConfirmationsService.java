package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.core.report.preview.StackChange;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ChangeStackResponse;
import dev.swarm.v1.ConfirmationReceipt;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.PreviewedOperation;
import docker.swarmkit.v1.ServiceSpec;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Implements the Confirmations gRPC service. {@link ConfirmedCalls} checks the confirmations. */
public final class ConfirmationsService extends ConfirmationsGrpc.ConfirmationsImplBase {
  private final Requests requests;
  private final PathInspection paths;

  public ConfirmationsService(Requests requests, PathInspection paths) {
    this.requests = requests;
    this.paths = paths;
  }

  @Override
  public void getReceipt(
      ConfirmationReference request, StreamObserver<ConfirmationReceipt> observer) {
    Replies.answer(
        new LinearizableReader(requests, Runnable::run)
            .read(state -> {
              String id = Confirmation.parse(request.getConfirmation()).requestId();
              return receipt(new RetriedRequest(id).wasApplied(state));
            }),
        observer);
  }

  @Override
  public void withdrawConfirmation(
      ConfirmationReference request, StreamObserver<ConfirmationReceipt> observer) {
    try {
      String id = Confirmation.parse(request.getConfirmation()).requestId();
      Replies.answer(
          requests
              .submit(new RetriedRequest(id).withdraw())
              .thenApply(ConfirmationsService::receipt),
          observer);
    } catch (RejectedException e) {
      observer.onError(Replies.status(e).asRuntimeException());
    }
  }

  private static ConfirmationReceipt receipt(boolean applied) {
    return ConfirmationReceipt.newBuilder().setApplied(applied).build();
  }

  @Override
  public void changeStack(
      ChangeStackRequest request, StreamObserver<ChangeStackResponse> observer) {
    List<ServiceSpec> specs =
        request.getOperationsList().stream()
            .filter(PreviewedOperation::hasUpdateService)
            .map(operation -> operation.getUpdateService().getSpec())
            .toList();
    Replies.submitAfter(
        paths.findCopies(requests.snapshot(), specs),
        requests,
        new StackChange(request, Replies.caller()),
        observer);
  }
}
