package dev.swarm.worker.identity;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.MessageLimits;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.TlsContexts;
import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.host.tls.BulkConnections;
import dev.swarm.host.tls.NativeClientSslContext;
import dev.swarm.host.tls.TolerantSslContext;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Opens this node's gRPC channels to managers. They share one network thread. Most use unpooled
 * buffers, because a worker has little traffic and should use little memory. Thread-safe.
 */
public final class DispatcherChannels implements AutoCloseable {
  // Long enough for one retransmission of a lost SYN.
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  // Docker Engine managers limit pings. Regular heartbeats keep a connection from sending any.
  private static final int KEEPALIVE_SECONDS = 20;
  private static final int KEEPALIVE_TIMEOUT_SECONDS = 10;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("swarm-agent-net", true), NioIoHandler.newFactory());
  // One arena of each kind, which grows by 512 KB, and no caches in threads.
  private final ByteBufAllocator pool =
      new PooledByteBufAllocator(true, 1, 1, 8192, 6, 0, 0, false);
  private final Executor callbacks;
  private final Clock clock;
  private final List<ClientInterceptor> interceptors;
  private final Set<ManagedChannel> opened = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * Creates the channel factory.
   *
   * @param callbacks a thread pool for replies and DNS lookups; not the caller's event loop
   * @param clock the time for validating managers' certificates
   */
  public DispatcherChannels(Executor callbacks, Clock clock, ClientInterceptor... interceptors) {
    this.interceptors = List.of(interceptors);
    this.callbacks = callbacks;
    this.clock = clock;
  }

  /**
   * Opens a mutual TLS channel, which the caller must shut down. The channel connects at the first
   * call, and each reconnect uses the latest certificate. Each channel is one TCP connection.
   */
  public ManagedChannel open(HostPort manager, IdentityHolder identity) {
    return build(mutual(manager, identity));
  }

  /**
   * Like {@link #open}, with pooled buffers and native TLS, which save CPU time in a bulk transfer.
   */
  public ManagedChannel openPooled(HostPort manager, IdentityHolder identity) {
    return build(
        mutual(manager, identity)
            .sslContext(new NativeClientSslContext(identity))
            .channelFactory(BulkConnections::newSocket, InetSocketAddress.class)
            .withOption(ChannelOption.ALLOCATOR, pool));
  }

  private NettyChannelBuilder mutual(HostPort manager, IdentityHolder identity) {
    String name = PeerIdentity.MANAGER_NAME;
    return builder(
        manager,
        name,
        TolerantSslContext.client(() -> identity.clientContext(name), Optional.of(name)));
  }

  /** A channel without a client certificate, to a manager whose certificate {@code root} issued. */
  ManagedChannel openAnonymous(HostPort manager, RootCertificate root) {
    String name = PeerIdentity.CA_NAME;
    return build(
        builder(
            manager,
            name,
            TolerantSslContext.client(
                () -> TlsContexts.anonymous(root, name, clock), Optional.of(name))));
  }

  /** Opens a TLS channel that does not verify the server, to fetch the root CA before a join. */
  ManagedChannel openUnverified(HostPort manager) {
    return build(
        builder(
            manager,
            PeerIdentity.CA_NAME,
            TolerantSslContext.client(TlsContexts::unverified, Optional.empty())));
  }

  private ManagedChannel build(NettyChannelBuilder builder) {
    ManagedChannel channel = builder.intercept(interceptors).build();
    opened.removeIf(ManagedChannel::isTerminated);
    opened.add(channel);
    if (closed) {
      channel.shutdownNow();
    }
    return channel;
  }

  /** Stops the network thread. Calls on open channels, and on later ones, fail as unavailable. */
  @Override
  public void close() {
    closed = true;
    // A channel that outlives its thread logs an internal error when it sets its next timer.
    opened.forEach(ManagedChannel::shutdownNow);
    var _ =
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  private NettyChannelBuilder builder(HostPort manager, String authority, SslContext sslContext) {
    GrpcProviders.registerMissing();
    return NettyChannelBuilder.forAddress(manager.host(), manager.port())
        .sslContext(sslContext)
        .overrideAuthority(authority)
        .eventLoopGroup(loops)
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .executor(callbacks)
        .offloadExecutor(callbacks)
        // Ignore proxy settings: managers are on the cluster's own network.
        .proxyDetector(address -> null)
        .disableServiceConfigLookUp()
        .disableRetry()
        .maxInboundMessageSize(MessageLimits.ANSWERED_BYTES_MAX)
        .maxInboundMetadataSize(MessageLimits.HEADER_BYTES_MAX)
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
