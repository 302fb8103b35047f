package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.tls.BulkConnections;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which calls are answered from their HTTP/2 frames, and which reach the gRPC server. */
class DirectCallsTest {
  private static final HeartbeatResponse DIRECT = replyWithPeriod(1);
  private static final HeartbeatResponse FROM_GRPC = replyWithPeriod(2);
  private static final HeartbeatRequest REQUEST = request("session");

  private final ExecutorService pool = Executors.newCachedThreadPool();
  private final GuardedServer server;
  private volatile Optional<NodeId> caller = Optional.of(new NodeId("node"));
  private volatile Supplier<CompletionStage<? extends Message>> handler =
      () -> CompletableFuture.completedFuture(DIRECT);

  DirectCallsTest() throws IOException {
    var heartbeat =
        new DirectCalls.Method<>(
            DispatcherGrpc.getHeartbeatMethod(),
            HeartbeatRequest.parser(),
            (id, request) -> handler.get());
    server =
        new GuardedServer(
            pool,
            new DirectCalls(List.of(heartbeat), (session, _) -> caller),
            List.of(new Heartbeats()));
  }

  @AfterEach
  void stop() throws InterruptedException {
    server.stop();
    pool.shutdown();
  }

  private static final class Heartbeats extends DispatcherGrpc.DispatcherImplBase {
    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
      out.onNext(FROM_GRPC);
      out.onCompleted();
    }
  }

  private static HeartbeatResponse replyWithPeriod(int seconds) {
    return HeartbeatResponse.newBuilder()
        .setPeriod(Duration.newBuilder().setSeconds(seconds))
        .build();
  }

  private static HeartbeatRequest request(String session) {
    return HeartbeatRequest.newBuilder().setSessionId(session).build();
  }

  private DispatcherGrpc.DispatcherBlockingStub stub() {
    return DispatcherGrpc.newBlockingStub(server.channel());
  }

  @Test
  void ordinaryCallIsAnsweredDirectly() {
    assertEquals(DIRECT, stub().heartbeat(REQUEST));
  }

  @Test
  void onlyABulkConnectionGetsLargeFrames() {
    assertEquals(16 << 10, frameBytesAllowedOn(new NioSocketChannel()));
    assertTrue(frameBytesAllowedOn(BulkConnections.newSocket()) > VolumeProtocol.CHUNK_BYTES_MAX);
  }

  /** Sends more than one flow control window first. */
  private int frameBytesAllowedOn(Channel socket) {
    ManagedChannel channel = server.open(socket);
    try {
      for (int i = 0; i < 10; i++) {
        assertEquals(
            FROM_GRPC,
            DispatcherGrpc.newBlockingStub(channel).heartbeat(request("x".repeat(1 << 20))));
      }
      return socket
          .pipeline()
          .get(Http2ConnectionHandler.class)
          .encoder()
          .configuration()
          .frameSizePolicy()
          .maxFrameSize();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void unauthorizedCallGoesToTheGrpcServer() {
    caller = Optional.empty();
    assertEquals(FROM_GRPC, stub().heartbeat(REQUEST));
  }

  @Test
  void forwardedCompressedAndLargeCallsGoToTheGrpcServer() {
    assertEquals(FROM_GRPC, stub().withInterceptors(new ForwardedCaller()).heartbeat(REQUEST));
    assertEquals(FROM_GRPC, stub().withCompression("gzip").heartbeat(REQUEST));
    assertEquals(FROM_GRPC, stub().heartbeat(request("x".repeat(PortExecutors.INLINE_BYTES_MAX))));
    assertEquals(FROM_GRPC, stub().heartbeat(request("x".repeat(100_000))));
  }

  @Test
  void callGoesToTheGrpcServerIfTheHandlerThrows() {
    handler =
        () -> {
          throw new IllegalStateException("a bug");
        };
    assertEquals(FROM_GRPC, stub().heartbeat(REQUEST));
  }

  @Test
  void rejectionKeepsItsCodeAndMessage() {
    String message = "100% + größer\nsecond line";
    Rejection rejection = new Rejection(Rejection.Kind.PERMISSION_DENIED, message);
    handler = () -> CompletableFuture.failedFuture(new Rejection.RejectedException(rejection));

    Status status =
        assertThrows(StatusRuntimeException.class, () -> stub().heartbeat(REQUEST)).getStatus();

    assertEquals(Status.Code.PERMISSION_DENIED, status.getCode());
    assertEquals(message, status.getDescription());
  }

  @Test
  void replyToCancelledCallIsDroppedAndTheConnectionKeepsWorking() throws Exception {
    CompletableFuture<Message> late = new CompletableFuture<>();
    CompletableFuture<Void> started = new CompletableFuture<>();
    handler =
        () -> {
          started.complete(null);
          return late;
        };
    Future<HeartbeatResponse> call =
        DispatcherGrpc.newFutureStub(server.channel()).heartbeat(REQUEST);
    started.get();
    call.cancel(true);
    handler = () -> CompletableFuture.supplyAsync(() -> DIRECT, pool);
    assertEquals(DIRECT, stub().heartbeat(REQUEST));

    late.complete(DIRECT);

    assertEquals(DIRECT, stub().heartbeat(REQUEST));
  }

  @Test
  void callWhoseRequestArrivesAfterAnotherCallGoesToTheGrpcServer() throws Exception {
    assertEquals(DIRECT, stub().heartbeat(REQUEST));
    ClientCall<HeartbeatRequest, HeartbeatResponse> slow =
        server.channel().newCall(DispatcherGrpc.getHeartbeatMethod(), CallOptions.DEFAULT);
    CompletableFuture<HeartbeatResponse> reply = new CompletableFuture<>();
    slow.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(HeartbeatResponse message) {
            reply.complete(message);
          }
        },
        new Metadata());
    slow.request(1);

    assertEquals(DIRECT, stub().heartbeat(REQUEST));
    slow.sendMessage(REQUEST);
    slow.halfClose();

    assertEquals(FROM_GRPC, reply.get());
  }

  @Test
  void directCallsReplenishTheFlowControlWindow() {
    // Together, these requests exceed the connection's initial window of 1 MiB.
    HeartbeatRequest request = request("x".repeat(4000));
    int direct = 0;
    for (int call = 0; call < 400; call++) {
      direct += stub().heartbeat(request).equals(DIRECT) ? 1 : 0;
    }
    assertTrue(direct > 300, direct + " calls were answered directly");
  }
}
