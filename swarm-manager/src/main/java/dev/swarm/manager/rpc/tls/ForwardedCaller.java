package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import docker.swarmkit.v1.NodeRole;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;

/**
 * Adds the current {@link Caller} to the headers of calls forwarded to the leader, so that the
 * leader authorizes the original caller.
 */
public final class ForwardedCaller implements ClientInterceptor {
  /** The header that marks a call as forwarded, and names its original caller. */
  public static final String HEADER_NAME = "swarm-forwarded-for";

  static final Metadata.Key<String> HEADER =
      Metadata.Key.of(HEADER_NAME, Metadata.ASCII_STRING_MARSHALLER);

  /**
   * Header with the caller's certificate serial number; separate so that older managers accept the
   * call.
   */
  static final Metadata.Key<String> SERIAL =
      Metadata.Key.of("swarm-forwarded-serial", Metadata.ASCII_STRING_MARSHALLER);

  private static final int SERIAL_MAX = 64;
  private static final String ANONYMOUS = "anonymous";

  /**
   * A leader that predates users rejects this value, instead of serving the call as a manager's.
   */
  private static final String USER = "user";

  private static final String SEPARATOR = "/";

  public static boolean isForwarded(Metadata headers) {
    return headers.containsKey(HEADER);
  }

  static boolean isForUser(Metadata headers) {
    return USER.equals(headers.get(HEADER));
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Caller caller = Caller.current();
    Optional<UserClaim> user =
        CallerCredentials.KEY.get() instanceof CallerCredentials.User presented
            ? Optional.of(presented.claim())
            : CallingUser.claim();
    String address = CallerAddress.current();
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.discardAll(HEADER);
        headers.put(HEADER, encode(caller));
        headers.discardAll(SERIAL);
        headers.put(SERIAL, serial(caller));
        headers.discardAll(CallerAddress.HEADER);
        headers.put(CallerAddress.HEADER, address);
        UserClaim.write(user, headers);
        super.start(listener, headers);
      }
    };
  }

  static String encode(Caller caller) {
    return switch (caller) {
      case Caller.Anonymous.INSTANCE -> ANONYMOUS;
      case Caller.User user -> USER;
      case Caller.Node node ->
          String.join(
              SEPARATOR,
              PeerIdentity.roleName(node.identity().role()),
              node.identity().clusterId(),
              node.identity().nodeId());
    };
  }

  static String serial(Caller caller) {
    return switch (caller) {
      case Caller.Anonymous anonymous -> "";
      case Caller.User user -> "";
      case Caller.Node node -> node.certificate().serial();
    };
  }

  /** Returns the caller that the forwarding manager authenticated; empty if anonymous. */
  static Optional<PeerCertificate> origin(Metadata headers) throws CredentialException {
    String header = Optional.ofNullable(headers.get(HEADER)).orElse("");
    String serial = Optional.ofNullable(headers.get(SERIAL)).orElse("");
    if (header.equals(ANONYMOUS)) {
      return Optional.empty();
    }
    List<String> parts = List.of(header.split(SEPARATOR, -1));
    Optional<NodeRole> role = PeerIdentity.role(parts.getFirst());
    if (parts.size() != 3 || role.isEmpty() || parts.get(1).isEmpty() || parts.get(2).isEmpty()) {
      throw new CredentialException(
          "a call forwarded by another manager has a malformed header " + HEADER.name());
    }
    if (serial.length() > SERIAL_MAX) {
      throw new CredentialException(
          "a call forwarded by another manager has a malformed header " + SERIAL.name());
    }
    return Optional.of(
        new PeerCertificate(new PeerIdentity(parts.get(1), role.get(), parts.get(2)), serial));
  }
}
