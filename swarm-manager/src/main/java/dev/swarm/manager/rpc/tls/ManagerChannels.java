package dev.swarm.manager.rpc.tls;

import dev.swarm.core.model.wire.MessageLimits;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.host.tls.BulkConnections;
import dev.swarm.host.tls.NativeClientSslContext;
import dev.swarm.host.tls.TolerantSslContext;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Opens mutually authenticated channels from this manager to others. */
public final class ManagerChannels {
  private static final int KEEPALIVE_SECONDS = 10;
  private static final int KEEPALIVE_TIMEOUT_SECONDS = 5;

  private final IdentityHolder identity;
  private final SslContext sslContext;
  private final EventLoopGroup loops;
  private final Executor callbacks;
  private final Optional<Executor> lookups;

  /**
   * Creates a channel factory that does I/O on the NIO {@code loops} and runs gRPC callbacks on
   * {@code callbacks}.
   */
  public ManagerChannels(IdentityHolder identity, EventLoopGroup loops, Executor callbacks) {
    this(identity, loops, callbacks, Optional.empty());
  }

  /**
   * Creates a factory that resolves host names on {@code lookups}, or else on gRPC's shared pool.
   */
  public ManagerChannels(
      IdentityHolder identity,
      EventLoopGroup loops,
      Executor callbacks,
      Optional<Executor> lookups) {
    this.identity = identity;
    this.lookups = lookups;
    this.sslContext = TolerantSslContext.client(identity);
    this.loops = loops;
    this.callbacks = callbacks;
  }

  /**
   * Opens a channel that connects on its first call. Each reconnection presents this manager's
   * latest certificate. The caller must shut the channel down.
   */
  public ManagedChannel open(HostPort manager) {
    return builder(manager, sslContext).build();
  }

  /** Like {@link #open(HostPort)}, with an interceptor for all calls. */
  public ManagedChannel open(HostPort manager, ClientInterceptor interceptor) {
    return builder(manager, sslContext).intercept(interceptor).build();
  }

  /** Like {@link #open(HostPort)}, but calls fail unless the manager has the given node ID. */
  public ManagedChannel open(HostPort manager, String nodeId) {
    return PeerChannelGuard.build(builder(manager, sslContext), identity, nodeId);
  }

  /**
   * Like {@link #open(HostPort, String)}, with native TLS, which saves CPU time in a bulk transfer.
   */
  public ManagedChannel openBulk(HostPort manager, String nodeId) {
    return PeerChannelGuard.build(
        builder(manager, new NativeClientSslContext(identity))
            .channelFactory(BulkConnections::newSocket, InetSocketAddress.class),
        identity,
        nodeId);
  }

  private NettyChannelBuilder builder(HostPort manager, SslContext tls) {
    GrpcProviders.registerMissing();
    return NettyChannelBuilder.forAddress(manager.host(), manager.port())
        .sslContext(tls)
        .overrideAuthority(PeerIdentity.MANAGER_NAME)
        .eventLoopGroup(loops)
        .channelType(NioSocketChannel.class)
        .executor(callbacks)
        .offloadExecutor(lookups.orElse(null))
        // Managers are on the cluster's network, so ignore any web proxy in the environment.
        .proxyDetector(address -> null)
        .disableServiceConfigLookUp()
        .disableRetry()
        .maxInboundMessageSize(MessageLimits.ANSWERED_BYTES_MAX)
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
