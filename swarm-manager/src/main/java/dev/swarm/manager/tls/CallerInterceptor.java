package dev.swarm.manager.tls;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates every call on the manager's port, and stores the caller in the gRPC context under
 * {@link Caller#KEY}. It rejects only callers that are certainly unauthorized, because this
 * manager's state may be stale. The manager that executes the call, usually the leader, makes the
 * final decision in {@link OpenCalls}.
 */
public final class CallerInterceptor implements ServerInterceptor {
  private static final String SESSION_PEER = "dev.swarm.peer";

  private final Authority authority;

  public CallerInterceptor(Authority authority) {
    this.authority = authority;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    CallerCredentials presented;
    try {
      presented = presented(call, headers);
    } catch (CredentialException e) {
      return RejectedCallCloser.close(call, new Authority.Verdict.Denied(e.getMessage()));
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    return switch (authority.admit(method, presented)) {
      case Authority.Verdict.Granted(Caller caller) ->
          Contexts.interceptCall(
              Context.current()
                  .withValue(Caller.KEY, caller)
                  .withValue(CallerCredentials.KEY, presented),
              call,
              headers,
              next);
      case Authority.Verdict.Denied denied -> RejectedCallCloser.close(call, denied);
      case Authority.Verdict.AskAnother other -> RejectedCallCloser.close(call, other);
    };
  }

  private static CallerCredentials presented(ServerCall<?, ?> call, Metadata headers)
      throws CredentialException {
    CallerCredentials.Direct direct =
        direct(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    return ForwardedCaller.isForwarded(headers)
        ? new CallerCredentials.Forwarded(direct.peer(), ForwardedCaller.origin(headers))
        : direct;
  }

  /** Reads the connection's certificate once, and keeps the result in the TLS session. */
  static CallerCredentials.Direct direct(@Nullable SSLSession session) throws CredentialException {
    if (session == null) {
      return new CallerCredentials.Direct(Optional.empty());
    }
    if (session.getValue(SESSION_PEER) instanceof CallerCredentials.Direct known) {
      return known;
    }
    CallerCredentials.Direct direct = new CallerCredentials.Direct(peer(session));
    session.putValue(SESSION_PEER, direct);
    return direct;
  }

  private static Optional<PeerCertificate> peer(SSLSession session) throws CredentialException {
    try {
      return Optional.of(PeerCertificate.ofChain(x509(session.getPeerCertificates())));
    } catch (SSLPeerUnverifiedException e) {
      // The peer presented no certificate, as is normal for a joining node.
      return Optional.empty();
    }
  }

  private static List<X509Certificate> x509(Certificate[] chain) {
    return Arrays.stream(chain).map(X509Certificate.class::cast).toList();
  }
}
