package dev.swarm.manager.edge;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.manager.loop.SystemClock;
import dev.swarm.manager.tls.PortLoops;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeldConnectionsTest {
  @Test
  void heldConnectionIsAdmittedOnlyAfterThePortStartsAccepting() throws Exception {
    var admission = new CompletableFuture<Void>();
    var edge =
        new Edge(
            () -> {
              admission.complete(null);
              return Set.of();
            },
            new SystemClock(),
            new RemoteLog());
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
