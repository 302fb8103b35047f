package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.UserCertificate;
import docker.swarmkit.v1.NodeRole;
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
  private static final String NOT_A_MANAGER = "only managers can forward calls on behalf of users";

  private final Authority authority;

  public CallerInterceptor(Authority authority) {
    this.authority = authority;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    CallerCredentials presented;
    Optional<UserClaim> claim;
    try {
      claim = UserClaim.read(headers);
      presented = presented(call, headers, claim);
    } catch (CredentialException e) {
      return RejectedCallCloser.close(call, new Authority.Verdict.Denied(e.getMessage()));
    }
    return admit(presented, claim.filter(UserClaim::isOnlyAName), call, headers, next);
  }

  /** Starts a call unless it is denied. {@code name} becomes its {@link CallingUser}. */
  <Q, R> ServerCall.Listener<Q> admit(
      CallerCredentials presented,
      Optional<UserClaim> name,
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return switch (authority.admit(method, presented)) {
      case Authority.Verdict.Granted(Caller caller) ->
          Contexts.interceptCall(
              CallingUser.named(name)
                  .withValue(Caller.KEY, caller)
                  .withValue(CallerCredentials.KEY, presented),
              call,
              headers,
              next);
      case Authority.Verdict.Denied denied -> RejectedCallCloser.close(call, denied);
      case Authority.Verdict.AskAnother other -> RejectedCallCloser.close(call, other);
    };
  }

  private static CallerCredentials presented(
      ServerCall<?, ?> call, Metadata headers, Optional<UserClaim> claim)
      throws CredentialException {
    CallerCredentials direct = direct(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    if (claim.isEmpty() && !ForwardedCaller.isForwarded(headers)) {
      return direct;
    }
    Optional<PeerCertificate> peer =
        direct instanceof CallerCredentials.Direct node ? node.peer() : Optional.empty();
    if (claim.isPresent() && ForwardedCaller.isForUser(headers)) {
      // Without a forwarder, the claim would count as this manager's own.
      if (peer.isEmpty()) {
        throw new CredentialException(NOT_A_MANAGER);
      }
      return new CallerCredentials.User(peer, claim.get());
    }
    Optional<PeerCertificate> origin =
        ForwardedCaller.isForwarded(headers) ? ForwardedCaller.origin(headers) : Optional.empty();
    // An older follower forwards the headers of any caller, so the origin must be a manager too.
    boolean ofManager = origin.filter(node -> node.holder().role() == NodeRole.MANAGER).isPresent();
    if (claim.isPresent() && !(ofManager && claim.get().isOnlyAName())) {
      throw new CredentialException(NOT_A_MANAGER);
    }
    return new CallerCredentials.Forwarded(peer, origin);
  }

  /** Reads the connection's certificate once, and keeps the result in the TLS session. */
  static CallerCredentials direct(@Nullable SSLSession session) throws CredentialException {
    if (session == null) {
      return new CallerCredentials.Direct(Optional.empty());
    }
    if (session.getValue(SESSION_PEER) instanceof CallerCredentials known) {
      return known;
    }
    Optional<UserCertificate> user = UserCertificate.of(session);
    CallerCredentials direct =
        user.isPresent()
            ? new CallerCredentials.User(Optional.empty(), new UserClaim.Stored(user.get()))
            : new CallerCredentials.Direct(peer(session));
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
