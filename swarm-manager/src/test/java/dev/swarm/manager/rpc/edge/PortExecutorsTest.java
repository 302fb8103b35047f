package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthCheckResponse;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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
  private final GuardedServer server;
  private volatile String handledBy = "";

  PortExecutorsTest() throws IOException {
    DirectCalls none = new DirectCalls(List.of(), (session, _) -> Optional.empty());
    server =
        new GuardedServer(this::runOnPool, none, List.of(new Heartbeats(), new HealthChecks()));
  }

  @AfterEach
  void stop() throws InterruptedException {
    server.stop();
    pool.shutdown();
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
    return DispatcherGrpc.newBlockingStub(server.channel()).withDeadlineAfter(1, TimeUnit.MINUTES);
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
    var _ =
        HealthGrpc.newBlockingStub(server.channel()).check(HealthCheckRequest.getDefaultInstance());
    assertEquals(POOL, handledBy);
  }
}
