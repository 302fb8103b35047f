package dev.swarm.manager.rpc.tls;

import dev.swarm.manager.rpc.tls.Authority.Verdict;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** Converts authorization failures to gRPC statuses and closes the rejected calls. */
final class RejectedCallCloser {
  private RejectedCallCloser() {}

  static Status status(Verdict.Denied denied) {
    return Status.PERMISSION_DENIED.withDescription(denied.sentence());
  }

  static Status status(Verdict.AskAnother other) {
    return Status.UNAVAILABLE.withDescription(other.sentence());
  }

  static <Q, R> ServerCall.Listener<Q> close(ServerCall<Q, R> call, Verdict.Denied denied) {
    return close(call, status(denied));
  }

  static <Q, R> ServerCall.Listener<Q> close(ServerCall<Q, R> call, Verdict.AskAnother other) {
    return close(call, status(other));
  }

  static <Q, R> ServerCall.Listener<Q> close(ServerCall<Q, R> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
