package dev.swarm.manager.rpc.edge;

import dev.swarm.core.api.Clock;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.UserCertificate;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The first Netty handler of each connection. It delays reading until the rate limit permits a TLS
 * handshake, classifies the peer by its certificate, and closes unauthenticated connections after a
 * time limit.
 */
final class ConnectionAdmissionHandler extends ChannelDuplexHandler {
  private final ConnectionLimiter limiter;
  private final ConnectionLimits connectionLimits;
  private final Clock clock;
  private final RemoteLog log;
  private final DirectCalls directCalls;
  private final Predicate<UserCertificate> validUsers;
  private String address = "";
  private ConnectionLimiter.@Nullable ConnectionPermit permit;
  private PeerKind kind = PeerKind.UNAUTHENTICATED;
  private boolean held = true;
  private boolean readWaits;

  ConnectionAdmissionHandler(
      ConnectionLimiter limiter,
      ConnectionLimits connectionLimits,
      Clock clock,
      RemoteLog log,
      DirectCalls directCalls,
      Predicate<UserCertificate> validUsers) {
    this.validUsers = validUsers;
    this.directCalls = directCalls;
    this.limiter = limiter;
    this.connectionLimits = connectionLimits;
    this.clock = clock;
    this.log = log;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (ctx.channel().remoteAddress() instanceof InetSocketAddress remote) {
      address = remote.getAddress().getHostAddress();
      switch (limiter.admit(remote.getAddress())) {
        case ConnectionLimiter.Admission.Refused(String why) -> {
          log.note(address, "was refused a connection: " + why);
          var _ = ctx.close();
        }
        case ConnectionLimiter.Admission.Admitted(
                ConnectionLimiter.ConnectionPermit ownPermit,
                long waitNanos) -> {
          permit = ownPermit;
          begin(ctx, waitNanos);
        }
      }
    }
    ctx.fireChannelActive();
  }

  private void begin(ChannelHandlerContext ctx, long waitNanos) {
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    tls.handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            onHandshakeDone(ctx, tls);
          }
        });
    var _ =
        ctx.executor()
            .schedule(
                () -> closeIfUnauthenticated(ctx),
                connectionLimits.unauthenticatedAge().toNanos(),
                TimeUnit.NANOSECONDS);
    if (waitNanos == 0) {
      release(ctx);
    } else {
      var _ = ctx.executor().schedule(() -> release(ctx), waitNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void release(ChannelHandlerContext ctx) {
    held = false;
    if (readWaits) {
      ctx.read();
    }
  }

  private void closeIfUnauthenticated(ChannelHandlerContext ctx) {
    if (kind == PeerKind.UNAUTHENTICATED) {
      var _ = ctx.close();
    }
  }

  /**
   * Moves the connection to its node's quota and installs the HTTP/2 frame limits. Runs before any
   * decrypted data is passed on, so all frames are counted.
   */
  private void onHandshakeDone(ChannelHandlerContext ctx, SslHandler tls) {
    Optional<PeerIdentity> peer = peer(tls.engine().getSession());
    kind = PeerKind.of(peer);
    if (permit != null && peer.isPresent() && !permit.assignToNode(peer.get().nodeId())) {
      log.note(
          address, "was disconnected: node " + peer.get().nodeId() + " has too many connections");
      var _ = ctx.close();
      return;
    }
    // A revoked or expired user keeps a stranger's limits, which suffice to read the error.
    Optional<UserCertificate> user =
        UserCertificate.of(tls.engine().getSession()).filter(validUsers);
    if (permit != null && user.isPresent()) {
      kind = PeerKind.WORKER;
      if (!permit.assignToUser(quotaKey(user.get()))) {
        log.note(
            address, "was disconnected: user " + user.get().name() + " has too many connections");
        var _ = ctx.close();
        return;
      }
    }
    Consumer<Http2ConnectionHandler> onHttp2 =
        http2 -> {
          if (peer.isPresent()) {
            DirectCallListener.install(http2, tls.engine().getSession(), directCalls);
          }
        };
    String tlsName = ctx.pipeline().context(tls).name();
    ctx.pipeline()
        .addAfter(tlsName, null, new Http2FrameLimitHandler(kind, address, clock, log, onHttp2))
        .addAfter(tlsName, null, new EmptyFlushFilter());
  }

  /** Returns a key that no node ID equals. */
  static String quotaKey(UserCertificate user) {
    return "user " + user.name();
  }

  /** Returns the identity in the peer's certificate; empty for an unauthenticated client. */
  static Optional<PeerIdentity> peer(SSLSession session) {
    try {
      return Optional.of(
          PeerIdentity.ofChain(
              Arrays.stream(session.getPeerCertificates())
                  .map(X509Certificate.class::cast)
                  .toList()));
    } catch (SSLPeerUnverifiedException | CredentialException e) {
      return Optional.empty();
    }
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    if (held) {
      readWaits = true;
    } else {
      ctx.read();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    try (var _ = MDC.putCloseable(RemoteLog.REMOTE, address)) {
      ctx.fireChannelRead(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    try (var _ = MDC.putCloseable(RemoteLog.REMOTE, address)) {
      ctx.fireChannelReadComplete();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (permit != null) {
      permit.release();
    }
    try (var _ = MDC.putCloseable(RemoteLog.REMOTE, address)) {
      ctx.fireChannelInactive();
    }
  }
}
