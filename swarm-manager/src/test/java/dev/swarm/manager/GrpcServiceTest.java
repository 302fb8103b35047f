package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.LoopbackCluster.Machine;
import dev.swarm.manager.raft.members.LeaderGate;
import dev.swarm.manager.rpc.api.HealthService;
import dev.swarm.manager.rpc.edge.DirectCalls;
import dev.swarm.manager.rpc.edge.Edge;
import dev.swarm.manager.rpc.edge.NodeAddresses;
import dev.swarm.manager.rpc.edge.RemoteLog;
import dev.swarm.manager.rpc.tls.Access;
import dev.swarm.manager.rpc.tls.Authority;
import dev.swarm.manager.rpc.tls.OpenCalls;
import dev.swarm.manager.rpc.tls.P521NodeDetector;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.RaftGrpc;
import dev.swarm.v1.TellFeatureLevelRequest;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthCheckResponse;
import docker.swarmkit.v1.HealthGrpc;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a manager serves each gRPC service as it is registered. */
class GrpcServiceTest {
  private static final String POOL = "pool";

  private volatile String handledBy = "";

  /** Clients use the health checks to find out whether there is a leader. */
  @Test
  void healthChecksAreAnsweredWithoutALeader(@TempDir Path directory) throws Exception {
    try (var swarm = new LoopbackCluster(directory)) {
      Machine first = swarm.bootstrap("m1");
      Machine second = swarm.join("m2");
      swarm.promote(second);
      LoopbackCluster.done(second.running().entered());
      Machine leader = swarm.leading();
      swarm.stop(leader == first ? second : first);
      LoopbackCluster.until(() -> !leader.running().leads());
      for (Channel channel :
          List.of(leader.running().localChannel(), swarm.channel(leader.identity, leader))) {
        assertEquals(HealthCheckResponse.ServingStatus.SERVING, check(channel).getStatus());
        assertEquals(
            FeatureLevel.known(),
            ManagerCheckupGrpc.newBlockingStub(channel)
                .tellFeatureLevel(TellFeatureLevelRequest.getDefaultInstance())
                .getKnown());
      }
    }
  }

  @Test
  void raftIsNotServedInProcess(@TempDir Path directory) throws Exception {
    try (var swarm = new LoopbackCluster(directory)) {
      Channel local = swarm.bootstrap("m1").running().localChannel();
      Status status =
          RawGrpcClient.call(local, RaftGrpc.getRequestVoteMethod(), List.of(new byte[0]), () -> {})
              .status();
      assertEquals(Status.Code.UNIMPLEMENTED, status.getCode());
    }
  }

  @Test
  void handlerRunsOnTheThreadPoolUnlessDeclaredNonBlocking(@TempDir Path directory)
      throws Exception {
    try (var swarm = new LoopbackCluster(directory)) {
      Machine machine = swarm.bootstrap("m1");
      swarm.stop(machine);
      assertEquals(POOL, handlerThread(swarm, machine, service -> service));
      assertNotEquals(POOL, handlerThread(swarm, machine, GrpcService::nonBlocking));
    }
  }

  @Test
  void exceptionForAMethodOfAnotherServiceIsRejected() {
    GrpcService health = health(HealthService::new);
    assertThrows(
        IllegalArgumentException.class, health.except("GetUnlockKey", Access.ANYONE)::handlers);
  }

  @Test
  void handlersAreCreatedOnceAtTheFirstCall() {
    AtomicInteger created = new AtomicInteger();
    GrpcService health =
        health(() -> {
          created.incrementAndGet();
          return new HealthService();
        });
    var local = new ServiceRegistry(List.of(health), GrpcService::handlers);
    var port = new ServiceRegistry(List.of(health), GrpcService::handlers);
    assertNull(local.lookupMethod(CAGrpc.getGetUnlockKeyMethod().getFullMethodName()));
    assertNull(local.lookupMethod("malformed"));
    assertEquals(0, created.get());

    String check = HealthGrpc.getCheckMethod().getFullMethodName();
    assertNotNull(local.lookupMethod(check));
    assertNotNull(port.lookupMethod(check));
    assertEquals(1, created.get());
  }

  private static GrpcService health(Supplier<BindableService> handlers) {
    return GrpcService.of(HealthGrpc.SERVICE_NAME, handlers, Access.MANAGER, Bounds.OF_NODES);
  }

  private static HealthCheckResponse check(Channel channel) {
    return HealthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .check(HealthCheckRequest.getDefaultInstance());
  }

  private final class ThreadRecorder extends HealthGrpc.HealthImplBase {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
      handledBy = Thread.currentThread().getName();
      out.onNext(HealthCheckResponse.getDefaultInstance());
      out.onCompleted();
    }
  }

  /** Serves one service on the port of a stopped manager, and calls it. */
  private String handlerThread(
      LoopbackCluster swarm, Machine machine, UnaryOperator<GrpcService> declare)
      throws IOException {
    List<GrpcService> services = List.of(declare.apply(health(ThreadRecorder::new)));
    var authority =
        new Authority(
            machine.identity.current().clusterId(),
            certificate -> CertificateStanding.MANAGER,
            GrpcService.accessOf(services));
    Executor pool = task -> Thread.ofPlatform().name(POOL).start(task);
    var none = new DirectCalls(List.of(), (session, _) -> Optional.empty());
    try (var servers =
        GrpcServers.open(
            ManagerOptions.onDisk(
                machine.identity,
                machine.home,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), machine.port),
                new HostPort("127.0.0.1", machine.port)),
            machine.id().value(),
            services,
            new LeaderGate(() -> true, Optional::empty, new VirtualTime(Instant.EPOCH)),
            authority,
            new OpenCalls(authority, pool),
            () -> Snapshot.EMPTY,
            new Edge(new NodeAddresses(), pool, new SystemClock(), new RemoteLog(), none),
            new P521NodeDetector(),
            new RequestIds())) {
      servers.acceptConnections();
      var _ = check(swarm.channel(machine.identity, machine));
      return handledBy;
    }
  }
}
