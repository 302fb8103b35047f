package dev.swarm.manager.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.port.Clock;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.loop.SystemClock;
import dev.swarm.manager.tls.ManagerChannels;
import dev.swarm.manager.tls.ManagerPort;
import dev.swarm.manager.tls.PortLoops;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthCheckResponse;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which threads do the work of a TLS server that is guarded by {@link Edge}. */
class PortExecutorsTest {
  private static final String POOL = "pool";

  private final ExecutorService pool =
      Executors.newCachedThreadPool(Thread.ofPlatform().name(POOL).factory());
  private final AtomicInteger poolTasks = new AtomicInteger();
  private final PortLoops loops = new PortLoops();
  private final EventLoopGroup clientLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Server server;
  private final ManagedChannel channel;
  private volatile String handledBy = "";

  PortExecutorsTest() throws IOException {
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
            .sslContext(ManagerPort.sslContext(identity))
            .addService(new Heartbeats())
            .addService(new HealthChecks());
    loops.serve(builder);
    new Edge(new NodeAddresses(), this::runOnPool, clock, new RemoteLog()).guard(builder);
    server = builder.build().start();
    channel =
        new ManagerChannels(identity, clientLoops, Runnable::run)
            .open(new HostPort(loopback.getHostAddress(), server.getPort()));
  }

  @AfterEach
  void stop() throws InterruptedException {
    channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
    server.shutdownNow().awaitTermination();
    loops.close();
    var _ = clientLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private void runOnPool(Runnable task) {
    poolTasks.incrementAndGet();
    pool.execute(task);
  }

  private <R> void reply(R response, StreamObserver<R> out) {
    handledBy = Thread.currentThread().getName();
    out.onNext(response);
    out.onCompleted();
  }

  private final class Heartbeats extends DispatcherGrpc.DispatcherImplBase {
    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
      reply(HeartbeatResponse.getDefaultInstance(), out);
    }
  }

  private final class HealthChecks extends HealthGrpc.HealthImplBase {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
      reply(HealthCheckResponse.getDefaultInstance(), out);
    }
  }

  private DispatcherGrpc.DispatcherBlockingStub dispatcher() {
    return DispatcherGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  @Test
  void handshakeUsesTheThreadPoolButHeartbeatsStayOnTheEventLoop() {
    var _ = dispatcher().heartbeat(HeartbeatRequest.getDefaultInstance());
    int forHandshake = poolTasks.get();
    assertTrue(forHandshake > 0);
    for (int i = 0; i < 20; i++) {
      var _ = dispatcher().heartbeat(HeartbeatRequest.getDefaultInstance());
    }
    assertEquals(forHandshake, poolTasks.get());
  }

  @Test
  void largeAgentRequestRunsOnTheThreadPoolNotTheEventLoop() {
    String large = "x".repeat(PortExecutors.INLINE_BYTES_MAX);
    var _ = dispatcher().heartbeat(HeartbeatRequest.newBuilder().setSessionId(large).build());
    assertEquals(POOL, handledBy);
  }

  @Test
  void compressedHeartbeatIsHandledOnThreadPoolInsteadOfEventLoop() {
    var _ = dispatcher().withCompression("gzip").heartbeat(HeartbeatRequest.getDefaultInstance());
    assertEquals(POOL, handledBy);
  }

  @Test
  void grpcHealthCheckRunsOnTheThreadPoolNotTheEventLoop() {
    var _ = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    assertEquals(POOL, handledBy);
  }
}
