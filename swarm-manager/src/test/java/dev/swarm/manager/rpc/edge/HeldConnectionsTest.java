package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.api.Clock;
import dev.swarm.manager.rpc.tls.PortLoops;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HeldConnectionsTest {
  @Test
  void connectionOpenedEarlyWaitsUntilTheServerStartsAccepting() throws Exception {
    var admission = new CompletableFuture<Void>();
    var started = new AtomicBoolean();
    // The rate limiter reads the clock for each connection that it admits.
    Clock clock =
        new Clock() {
          @Override
          public Instant now() {
            return Instant.EPOCH;
          }

          @Override
          public long nanoTime() {
            if (started.get()) {
              admission.complete(null);
            }
            return 0;
          }
        };
    var edge =
        new Edge(
            new NodeAddresses(),
            Runnable::run,
            clock,
            new RemoteLog(),
            new DirectCalls(List.of(), (session, _) -> Optional.empty()));
    started.set(true);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0));
    try (var loops = new PortLoops()) {
      loops.serve(builder);
      edge.guard(builder);
      edge.holdConnections(builder);
      Server server = builder.build().start();
      try (var _ = new Socket(loopback, server.getPort())) {
        // An accepted connection would pass the accepting loop first, then a reading loop.
        loops
            .caughtUp()
            .thenCompose(_ -> loops.caughtUp())
            .toCompletableFuture()
            .get(1, TimeUnit.MINUTES);
        assertFalse(admission.isDone());
        edge.acceptConnections();
        admission.get(1, TimeUnit.MINUTES);
      } finally {
        server.shutdownNow().awaitTermination();
      }
    }
  }
}
