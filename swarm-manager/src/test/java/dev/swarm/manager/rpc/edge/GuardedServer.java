package dev.swarm.manager.rpc.edge;

import dev.swarm.core.api.Clock;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.rpc.tls.ManagerChannels;
import dev.swarm.manager.rpc.tls.ManagerPort;
import dev.swarm.manager.rpc.tls.PortLoops;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TLS server on loopback that is guarded by {@link Edge}, and a manager's channel to it. Only
 * heartbeats are declared non-blocking.
 */
final class GuardedServer {
  private final PortLoops loops = new PortLoops();
  private final EventLoopGroup clientLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Server server;
  private final SslContext clientTls;
  private final ManagedChannel channel;

  GuardedServer(Executor pool, DirectCalls directCalls, List<BindableService> services)
      throws IOException {
    Clock clock = new SystemClock();
    SecureRandom random = new SecureRandom();
    AtomicInteger ids = new AtomicInteger();
    ClusterBootstrap cluster =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            () -> "id" + ids.incrementAndGet(),
            random,
            clock.now());
    IdentityHolder identity = new IdentityHolder(cluster.identity(), clock);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .sslContext(ManagerPort.sslContext(identity));
    services.forEach(builder::addService);
    loops.serve(builder);
    new Edge(new NodeAddresses(), pool, clock, new RemoteLog(), directCalls)
        .guard(builder, Set.of(DispatcherGrpc.getHeartbeatMethod().getFullMethodName()));
    server = builder.build().start();
    clientTls = TolerantSslContext.client(identity);
    channel =
        new ManagerChannels(identity, clientLoops, Runnable::run)
            .open(new HostPort(loopback.getHostAddress(), server.getPort()));
  }

  ManagedChannel channel() {
    return channel;
  }

  /** Opens another channel, over {@code socket}. The caller must shut it down. */
  ManagedChannel open(Channel socket) {
    return NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
        .sslContext(clientTls)
        .overrideAuthority(PeerIdentity.MANAGER_NAME)
        .eventLoopGroup(clientLoops)
        .channelFactory(() -> socket)
        .build();
  }

  void stop() throws InterruptedException {
    channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
    server.shutdownNow().awaitTermination();
    loops.close();
    var _ = clientLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
