package dev.swarm.cli.daemon.api.users;

import dev.swarm.cli.daemon.api.http.ApiCaller;
import dev.swarm.cli.daemon.api.http.ApiClientIdentity;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.DashboardClient;
import dev.swarm.cli.daemon.api.http.UserCertificateHeader;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.manager.rpc.tls.AuthenticatedUser;
import dev.swarm.manager.rpc.tls.UserAuthenticator;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/**
 * Authenticates users' requests, and closes a connection when its user is removed, changed or
 * expired. That ends any stream, upgraded connection or tunnel to the engine. Thread-safe.
 */
public final class UserConnections {
  private final Supplier<Optional<ManagerUsers>> users;
  private final Map<EndPoint, Watched> open = new ConcurrentHashMap<>();

  private record Watched(UserAuthenticator authenticator, Cancellable watch) {}

  public UserConnections(Supplier<Optional<ManagerUsers>> users) {
    this.users = users;
  }

  /** Authenticates a request to the users' port by its TLS client certificate. */
  ApiCaller ofUserPort(Request request) {
    if (request.getHeaders().contains(UserCertificateHeader.NAME)) {
      throw new ApiErrorException(
          403, "this dashboard already connects with a user's credential: use its sign-in link");
    }
    EndPoint.SslSessionData tls = endPoint(request).getSslSessionData();
    X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
    if (chain == null || chain.length == 0) {
      throw new ApiErrorException(401, "this port requires a user's client certificate");
    }
    return authenticate(request, chain[0]);
  }

  /** Authenticates a request to a listener whose clients are administrators. */
  public ApiCaller ofAdministrators(Request request) {
    DashboardClient.trust(request);
    String signedIn = request.getHeaders().get(UserCertificateHeader.NAME);
    return signedIn == null
        ? ApiClientIdentity.administrator(request)
        : authenticate(request, UserCertificateHeader.decode(signedIn));
  }

  private ApiCaller authenticate(Request request, X509Certificate certificate) {
    UserAuthenticator authenticator =
        users
            .get()
            .map(ManagerUsers::authenticator)
            .orElseThrow(
                () -> ApiErrorException.unavailable("only a running manager accepts users"));
    AuthenticatedUser user;
    try {
      user =
          authenticator.authenticate(
              UserCertificate.of(certificate)
                  .orElseThrow(
                      () -> new ApiErrorException(401, "the certificate is not a user's")));
    } catch (CredentialException e) {
      throw new ApiErrorException(401, Reason.of(e));
    }
    // Closing only the TLS layer would wait for a client that does not read.
    EndPoint connection =
        endPoint(request) instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint(request);
    Watched previous =
        open.put(
            connection,
            new Watched(authenticator, authenticator.watch(user, _ -> connection.close())));
    if (previous != null) {
      previous.watch().cancel();
    }
    return ApiCaller.of(user);
  }

  /** Forgets closed connections, and closes those whose manager no longer reports revocations. */
  void prune() {
    open.forEach((connection, watched) -> {
      if (!connection.isOpen()
          || !users
              .get()
              .map(ManagerUsers::authenticator)
              .equals(Optional.of(watched.authenticator()))) {
        connection.close();
        watched.watch().cancel();
        open.remove(connection, watched);
      }
    });
  }

  private static EndPoint endPoint(Request request) {
    return request.getConnectionMetaData().getConnection().getEndPoint();
  }
}
