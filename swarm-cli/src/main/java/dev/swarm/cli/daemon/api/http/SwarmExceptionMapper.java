package dev.swarm.cli.daemon.api.http;

import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.JoinRefusedException;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.StatusRuntimeException;

/** Converts a {@link SwarmException}, such as a failed init or join, to an HTTP error response. */
public final class SwarmExceptionMapper {
  private SwarmExceptionMapper() {}

  public static ApiErrorException rejection(SwarmException failure) {
    if (failure.getCause() instanceof StatusRuntimeException grpc) {
      return GrpcToHttpErrorMapper.rejection(grpc);
    }
    int status =
        switch (failure) {
          case InvalidRequestException _ -> 400;
          case InvalidUnlockKeyException _ -> 401;
          case PermissionDeniedException _ -> 403;
          case ConflictException _ -> 409;
          case NodeStateException _, UnavailableException _, JoinRefusedException _ -> 503;
          default -> 500;
        };
    return new ApiErrorException(status, failure.commandLineMessage());
  }
}
