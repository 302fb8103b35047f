package dev.swarm.worker.lifecycle;

import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Converts gRPC errors to the matching subclass of {@link SwarmException}. */
public final class GrpcFailures {
  private GrpcFailures() {}

  public static SwarmException translate(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String message = GrpcStatusText.of(status);
    return switch (status.getCode()) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE ->
          new InvalidRequestException(message, failure);
      case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED ->
          new UnavailableException(message, failure);
      case UNAUTHENTICATED, PERMISSION_DENIED -> new PermissionDeniedException(message, failure);
      default -> new SwarmException(message, failure);
    };
  }
}
