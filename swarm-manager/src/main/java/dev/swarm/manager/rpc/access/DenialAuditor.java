package dev.swarm.manager.rpc.access;

import dev.swarm.manager.rpc.audit.AuditLog;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * Audits the calls on a manager's port that are denied before they start, such as a revoked user's
 * or a worker's. Their caller is known only by its address.
 */
public record DenialAuditor(AuditLog audit) implements ServerInterceptor {
  private static final class Audited extends Exception {
    private static final long serialVersionUID = 1L;

    Audited() {
      super("the denial has been audited", null, false, false);
    }
  }

  /** Marks a denial that must not be recorded again. */
  static Status audited(Status denial) {
    return denial.withCause(new Audited());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var starting =
        new SimpleForwardingServerCall<Q, R>(call) {
          volatile boolean started;

          @Override
          public void close(Status status, Metadata trailers) {
            if (!started && isDenial(status) && !(status.getCause() instanceof Audited)) {
              audit
                  .from(address(call))
                  .denied(
                      address(call),
                      CheckedCall.operation(call),
                      "",
                      Objects.requireNonNullElse(status.getDescription(), ""));
            }
            super.close(status, trailers);
          }
        };
    ServerCall.Listener<Q> listener = next.startCall(starting, headers);
    starting.started = true;
    return listener;
  }

  private static boolean isDenial(Status status) {
    return status.getCode() == Status.Code.PERMISSION_DENIED
        || status.getCode() == Status.Code.UNAUTHENTICATED;
  }

  private static String address(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress peer
        ? peer.getHostString()
        : "unknown";
  }
}
