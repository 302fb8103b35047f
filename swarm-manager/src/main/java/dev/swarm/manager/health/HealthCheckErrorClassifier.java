package dev.swarm.manager.health;

import dev.swarm.core.port.Reason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Describes and classifies the failures of health check calls to a manager. */
final class HealthCheckErrorClassifier {
  private HealthCheckErrorClassifier() {}

  static String of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> "the health check request timed out";
      case UNIMPLEMENTED ->
          "the manager's version does not support health checks; upgrade that manager";
      default -> {
        Throwable cause = status.getCause();
        String said = status.getDescription();
        yield cause != null ? Reason.of(cause) : said == null ? status.getCode().name() : said;
      }
    };
  }

  static boolean isUnreachable(StatusRuntimeException failure) {
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
      default -> false;
    };
  }
}
