package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.testkit.TestCluster;
import dev.swarm.testkit.TestNode;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoppedSocketReadTest {
  @Test
  void updateDrainDisconnectionAndKillCloseTheTasksSocket() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
        TestCluster cluster =
            TestCluster.start(
                1,
                node ->
                    SimpleEngine.of(
                        "container",
                        task -> {
                          try (Socket socket = new Socket();
                              var _ = task.onStop(socket)) {
                            socket.connect(server.getLocalSocketAddress());
                            task.log("read " + socket.getInputStream().read());
                          }
                        }))) {
      SwarmClient client = cluster.client();
      TestNode node = cluster.nodes().getFirst();
      client.services().create(container("reader", "app").stopOnDisconnect(Duration.ofSeconds(10)));
      assertCloses(server, () -> client.services().restart("reader"));
      assertCloses(
          server, () -> client.nodes().setAvailability(node.id(), NodeSpec.Availability.DRAIN));
      TestNode second = cluster.addNode("second");
      assertCloses(
          server,
          () -> {
            second.partition();
            cluster.advance(Duration.ofMinutes(2));
          });
      assertCloses(server, cluster.addNode("third")::kill);
    }
  }

  private static void assertCloses(ServerSocket server, Runnable stop) throws IOException {
    server.setSoTimeout((int) TIMEOUT.toMillis());
    try (Socket connection = server.accept()) {
      connection.setSoTimeout((int) TIMEOUT.toMillis());
      stop.run();
      assertEquals(-1, connection.getInputStream().read());
    }
  }

  @Test
  void disconnectionLimitOutOfRangeIsRejected() {
    for (long seconds : List.of(-30L, 9L, 86_401L)) {
      assertThrows(
          IllegalArgumentException.class,
          () -> container("reader", "app").stopOnDisconnect(Duration.ofSeconds(seconds)));
    }
  }
}
