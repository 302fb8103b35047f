package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrappedWorkerJvmTest {
  private static final String OUTLIVED_MAIN = "the JVM has outlived main";

  @Test
  void jvmOutlivesMainUntilTheNodeIsClosed(@TempDir Path directory) throws Exception {
    String peer = FreePorts.address();
    Path log = directory.resolve("copy.log");
    Process copy =
        EmbeddedNodes.childJvm(
                Copy.class,
                "" + directory.resolve("copy"),
                peer,
                FreePorts.address(),
                FreePorts.address())
            .redirectOutput(log.toFile())
            .start();
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      nodes.start(nodes.builder("peer").bootstrap(bootstrap(peer, peer)));

      assertTrue(copy.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the JVM exits");

      String output = Files.readString(log);
      assertTrue(output.contains(OUTLIVED_MAIN + " as a WORKER"), output);
      assertEquals(0, copy.exitValue(), output);
    } finally {
      copy.destroyForcibly().waitFor();
    }
  }

  private static Bootstrap bootstrap(String peer, String listen) {
    int port = HostPort.exact(listen).port();
    return Bootstrap.of(List.of(peer), "s".repeat(32))
        .withListen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /** Returns from main at once. A daemon thread waits for the join, and then closes the node. */
  static final class Copy {
    private Copy() {}

    public static void main(String[] args) throws IOException {
      SwarmNode node =
          SwarmNode.builder(Path.of(args[0]))
              .listen(args[2])
              .bootstrap(bootstrap(args[1], args[3]))
              .start();
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            node.awaitReady(TIMEOUT);
            System.out.println(OUTLIVED_MAIN + " as a " + node.role());
            node.close();
          });
    }
  }
}
