package dev.swarm.manager.report.health;

import dev.swarm.core.base.io.Reason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Turns a failed health check call into a message, and decides whether the called manager is
 * unreachable.
 */
final class HealthCheckErrorClassifier {
  private HealthCheckErrorClassifier() {}

  static String of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> "the health check request timed out";
      default -> {
        Throwable cause = status.getCause();
        String description = status.getDescription();
        yield cause != null
            ? Reason.of(cause)
            : description == null ? status.getCode().name() : description;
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
