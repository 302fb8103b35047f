package dev.swarm.manager.rpc.edge;

import docker.swarmkit.v1.NodeCAGrpc;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import javax.net.ssl.SSLSession;

/**
 * Reports each certificate that is issued to a client without one. That client has presented a
 * valid token, so its TLS handshakes no longer count against the rate for unknown clients.
 */
final class JoinRefundInterceptor implements ServerInterceptor {
  private final Runnable joined;

  JoinRefundInterceptor(Runnable joined) {
    this.joined = joined;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!isJoin(call)) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            if (status.isOk()) {
              joined.run();
            }
            super.close(status, trailers);
          }
        },
        headers);
  }

  private static boolean isJoin(ServerCall<?, ?> call) {
    String issue = NodeCAGrpc.getIssueNodeCertificateMethod().getFullMethodName();
    if (!issue.equals(call.getMethodDescriptor().getFullMethodName())) {
      return false;
    }
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return session != null && ConnectionAdmissionHandler.peer(session).isEmpty();
  }
}
