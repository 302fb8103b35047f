package dev.swarm.manager.rpc.api;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.control.UnchangedWrites;
import dev.swarm.core.operation.deploy.HostPathPreparation.Findings;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.manager.rpc.tls.RequestIds;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Completes unary gRPC calls from asynchronous results, and maps rejected or failed requests to
 * gRPC statuses.
 */
public final class Replies {
  private Replies() {}

  public static Status status(Rejection rejection) {
    Status status =
        switch (rejection.kind()) {
          case INVALID -> Status.INVALID_ARGUMENT;
          case NOT_FOUND -> Status.NOT_FOUND;
          case ALREADY_EXISTS -> Status.ALREADY_EXISTS;
          case STALE -> Status.ABORTED;
          case FAILED_PRECONDITION -> Status.FAILED_PRECONDITION;
          case PERMISSION_DENIED -> Status.PERMISSION_DENIED;
          case UNAVAILABLE -> Status.UNAVAILABLE;
          case UNIMPLEMENTED -> Status.UNIMPLEMENTED;
          case DATA_LOSS -> Status.DATA_LOSS;
        };
    return status.withDescription(rejection.message());
  }

  /**
   * Returns the gRPC status for a failed request: the rejection's own status, INTERNAL for a bug,
   * or else UNKNOWN, as the change may still have been committed.
   */
  public static Status status(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException wrapped && wrapped.getCause() != null
            ? wrapped.getCause()
            : failure;
    return switch (cause) {
      case Rejection.RejectedException rejected -> status(rejected.rejection());
      case Decision.FaultException error ->
          Status.INTERNAL.withDescription(error.getMessage()).withCause(error);
      default ->
          // The change may or may not be committed; the client must read the object to find out.
          Status.UNKNOWN
              .withDescription(
                  "the outcome of the request is unknown: check whether the change took effect"
                      + " before retrying")
              .withCause(cause);
    };
  }

  /** Returns the permissions of the current call. An asynchronous stage has no current call. */
  public static Permissions caller() {
    return new Permissions(CallingUser.current());
  }

  /** Submits a request, at most once, with the permissions of the current call. */
  public static <R> void submit(
      Requests requests, Decision<R> decision, StreamObserver<R> observer) {
    submitUpdate(requests, decision, false, observer);
  }

  /** Like {@link #submit}, but commits an unchanged object for one of Docker's clients. */
  static <R> void submitUpdate(
      Requests requests, Decision<R> decision, boolean dockerClient, StreamObserver<R> observer) {
    answer(requests.submit(RequestIds.current().once(permitted(decision, dockerClient))), observer);
  }

  /**
   * Like {@link #submit}, but first awaits the nodes' answers, and commits them with the request.
   */
  static <R> void submitAfter(
      CompletionStage<Findings> findings,
      Requests requests,
      Decision<R> decision,
      StreamObserver<R> observer) {
    Decision<R> permitted = permitted(decision, false);
    RetriedRequest retried = RequestIds.current();
    Attribution attribution = Attribution.current();
    answer(
        findings.thenCompose(
            found -> requests.submit(attribution.of(retried.once(found.before(permitted))))),
        observer);
  }

  /** Permissions apply even to a write that changes nothing. */
  private static <R> Decision<R> permitted(Decision<R> decision, boolean dockerClient) {
    Decision<R> guarded = caller().guard(decision);
    return dockerClient ? guarded : UnchangedWrites.skip(guarded);
  }

  public static <R> void answer(CompletionStage<R> stage, StreamObserver<R> observer) {
    stage.whenComplete((response, failure) -> {
      if (failure == null) {
        reply(response, observer);
      } else {
        observer.onError(status(failure).asRuntimeException());
      }
    });
  }

  static <R> void unimplemented(String what, StreamObserver<R> observer) {
    observer.onError(
        Status.UNIMPLEMENTED
            .withDescription(what + " are not available in this version")
            .asRuntimeException());
  }

  private static <R> void reply(R response, StreamObserver<R> observer) {
    observer.onNext(response);
    observer.onCompleted();
  }
}
