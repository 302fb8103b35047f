package dev.swarm.host.grpc;

import io.grpc.Status;
import java.io.IOException;
import java.util.Objects;

/**
 * Describes a failed gRPC call. A status has a cause only if the call failed in this JVM, because
 * gRPC transmits just the code and the description. The description is then generic or absent.
 */
public final class GrpcStatusText {
  private static final int CAUSES_MAX = 16;

  private GrpcStatusText() {}

  /** Returns the description, or else the code, followed by the local cause if there is one. */
  public static String of(Status status) {
    String text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    Throwable cause = status.getCause();
    if (cause == null) {
      return text;
    }
    Throwable root = rootCause(cause);
    String message = root.getMessage();
    if (message != null && text.contains(message)) {
      return text;
    }
    // The message of a LinkageError or a bug makes no sense without its type.
    return text + ": " + (root instanceof IOException && message != null ? message : root);
  }

  /** The wrapping exceptions have only generic messages. */
  public static Throwable rootCause(Throwable thrown) {
    Throwable at = thrown;
    for (int depth = 0; at.getCause() != null && depth < CAUSES_MAX; depth++) {
      at = at.getCause();
    }
    return at;
  }
}
