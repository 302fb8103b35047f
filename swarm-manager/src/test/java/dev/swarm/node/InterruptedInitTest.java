package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.swarm.core.net.HostPort;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.NodeDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedInitTest {
  @TempDir Path directory;

  @Test
  void nodeThatStoppedBeforeItsFirstRaftEntryCanInitializeAgain() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("a");
      String id = first.id();
      first.close();
      NodeDirectory files = new NodeDirectory(nodes.dataDir("a"), new SecureRandom());
      files.deleteManager();
      files.beginCreation(id);

      SwarmNode second = nodes.start("a");
      assertEquals(NodePhase.INACTIVE, second.phase());

      id = second.init(nodes.address("a"));
      second.close();
      assertEquals(id, nodes.start("a").id());
    }
  }

  @Test
  void copyThatIsClosedDuringItsBootstrapBecomesReadyAtItsNextStart() throws IOException {
    String peer = FreePorts.address();
    Bootstrap bootstrap =
        Bootstrap.of(List.of(peer), "s".repeat(32))
            .withListen(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), HostPort.exact(peer).port()));
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.start(nodes.builder("a").bootstrap(bootstrap));
      Path keys = nodes.dataDir("a").resolve("swarm/manager/log-keys");
      // Polls without a pause, because the first Raft entry follows within milliseconds.
      assertTimeoutPreemptively(
          EmbeddedNodes.TIMEOUT,
          () -> {
            while (!Files.exists(keys) && !Thread.currentThread().isInterrupted()) {
              Thread.onSpinWait();
            }
          });
      first.close();

      SwarmNode second = nodes.start(nodes.builder("a").bootstrap(bootstrap));
      second.awaitReady(EmbeddedNodes.TIMEOUT);
      assertEquals(1, second.client().nodes().list().size());
    }
  }
}
