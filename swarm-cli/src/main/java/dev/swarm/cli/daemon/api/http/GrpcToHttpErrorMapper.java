package dev.swarm.cli.daemon.api.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Maps gRPC errors from the leader to HTTP errors, following Docker Engine's status codes. */
public final class GrpcToHttpErrorMapper {
  /** How a gRPC server's answer begins if it lacks the method. */
  private static final String UNKNOWN_METHOD = "Method not found: ";

  private GrpcToHttpErrorMapper() {}

  public static ApiErrorException rejection(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    return new ApiErrorException(httpStatus(status.getCode()), message(status));
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS -> 409;
      case DATA_LOSS -> 428;
      case UNIMPLEMENTED -> 501;
      // Docker Engine returns 500 if the leader is too slow, but 503 tells clients to retry.
      case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> 503;
      case OK, CANCELLED, UNKNOWN, ABORTED, INTERNAL -> 500;
    };
  }

  private static String message(Status status) {
    String description = status.getDescription();
    if (description != null && description.startsWith(UNKNOWN_METHOD)) {
      return "the leader runs an older version (%s); upgrade all managers".formatted(description);
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED ->
          "the swarm's leader did not answer in time; try again when the managers are healthy";
      case UNAVAILABLE ->
          description == null || description.isBlank()
              ? "the swarm's leader cannot be reached; make sure more than half of the managers are"
                  + " online"
              : description;
      default ->
          description == null || description.isBlank()
              ? "the swarm's leader returned status " + status.getCode()
              : description;
    };
  }
}
