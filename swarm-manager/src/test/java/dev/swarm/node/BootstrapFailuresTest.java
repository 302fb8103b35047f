package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class BootstrapFailuresTest {
  private static final String SECRET = "s".repeat(32);

  private final String peer = FreePorts.address();

  @TempDir Path directory;

  @Test
  void wrongSecretIsNamedUntilThePeerHasTheSameOne() throws IOException {
    String other = "o".repeat(32);
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode listed = start(nodes, "listed", peer, SECRET);
      SwarmNode copy = start(nodes, "copy", FreePorts.address(), other);

      assertReports(copy, "bootstrap secret differs from that of " + peer);

      listed.close();
      start(nodes, "listed", peer, other);
      copy.awaitReady(EmbeddedNodes.TIMEOUT);
      assertEquals("", copy.status().error());
    }
  }

  @Test
  void managerPortInUseIsNamedUntilItIsFree() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode copy;
      try (ServerSocket occupant = new ServerSocket()) {
        occupant.bind(socket(nodes.address("copy")));
        copy = start(nodes, "copy", peer, SECRET);

        assertReports(copy, nodes.address("copy") + ": bind: address already in use");
      }
      copy.awaitReady(EmbeddedNodes.TIMEOUT);
      assertEquals("", copy.status().error());
    }
  }

  @Test
  void bootstrapPortInUseFailsTheStart() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory);
        ServerSocket occupant = new ServerSocket()) {
      occupant.bind(socket(peer));

      var failure = assertThrows(IOException.class, () -> start(nodes, "copy", peer, SECRET));

      assertContains(peer + ": Address already in use", failure);
    }
  }

  private static void assertReports(SwarmNode node, String reason) {
    await("the status says: " + reason, () -> node.status().error().contains(reason));
    Stream.<Executable>of(
            () -> node.awaitReady(Duration.ZERO), () -> node.awaitManager(Duration.ZERO))
        .forEach(wait -> assertContains(reason, assertThrows(UnavailableException.class, wait)));
  }

  private static void assertContains(String expected, Exception failure) {
    assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure.getMessage());
  }

  private SwarmNode start(EmbeddedNodes nodes, String name, String address, String secret)
      throws IOException {
    return nodes.start(
        nodes
            .builder(name)
            .bootstrap(Bootstrap.of(List.of(peer), secret).withListen(socket(address))));
  }

  private static InetSocketAddress socket(String address) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), HostPort.exact(address).port());
  }
}
