package dev.swarm.manager.rpc.tls;

import dev.swarm.core.model.wire.MessageLimits;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.UserServerKeys;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.host.tls.TolerantSslContext;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Configures the gRPC server on the manager's cluster port (2377 by default). */
public final class ManagerPort {
  private static final int HANDSHAKE_SECONDS_MAX = 10;

  private ManagerPort() {}

  /**
   * Returns a server TLS context. A client certificate is optional, but must chain to the current
   * root CA.
   */
  public static SslContext sslContext(IdentityHolder identity) {
    return TolerantSslContext.server(identity);
  }

  /**
   * Like {@link #sslContext}, but uses BoringSSL if it is available.
   *
   * @param jdkRequired whether a new connection must use the JDK; see {@link P521NodeDetector}
   */
  public static SslContext nativeSslContext(IdentityHolder identity, BooleanSupplier jdkRequired) {
    return new NativeServerSslContext(identity, Optional::empty, jdkRequired, sslContext(identity));
  }

  /**
   * Like {@link #nativeSslContext(IdentityHolder, BooleanSupplier)}, and also serves users while
   * the swarm accepts them. SNI selects the certificate.
   */
  public static SslContext nativeSslContext(
      IdentityHolder identity, BooleanSupplier jdkRequired, Authority authority) {
    Supplier<Optional<UserServerKeys>> users =
        () ->
            authority
                .users()
                .flatMap(UserAuthenticator::endpoint)
                .map(UserAuthenticator.Endpoint::keys);
    return new NativeServerSslContext(
        identity,
        users,
        jdkRequired,
        TolerantSslContext.server(() ->
            users
                .get()
                .map(keys -> UserTlsContexts.sharedWithNodes(keys, identity))
                .orElseGet(identity::serverContext)));
  }

  /**
   * Returns a server builder with TLS, authorization by {@code authority}, limits on messages (4
   * MiB) and handshakes, and frequent keepalive pings permitted.
   */
  public static NettyServerBuilder builder(
      SocketAddress address, IdentityHolder identity, Authority authority) {
    return NettyServerBuilder.forAddress(address)
        .sslContext(sslContext(identity))
        .intercept(new CallerInterceptor(authority))
        .maxInboundMessageSize(MessageLimits.CALLED_BYTES_MAX)
        .handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
        .permitKeepAliveTime(1, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true);
  }
}
