package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.EmbeddedNodes.join;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.DurableFiles;
import dev.swarm.node.client.SwarmClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader runs in a separate JVM, so that the test can kill it. */
class LeaderLossTest {
  private final EmbeddedNodes nodes;

  LeaderLossTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  /** Initializes a swarm, writes the manager token to a file, and runs until its input ends. */
  static final class FirstManager {
    private FirstManager() {}

    public static void main(String[] arguments) throws IOException {
      try (SwarmNode node = SwarmNode.builder(Path.of(arguments[0])).listen(arguments[1]).start()) {
        node.init("");
        byte[] token = node.client().joinTokens().manager().getBytes(StandardCharsets.UTF_8);
        DurableFiles.replace(Path.of(arguments[2]), token);
        var _ = System.in.read();
      }
    }
  }

  @Test
  void twoManagersContinueAfterTheLeaderIsKilledAndItCatchesUpLater(@TempDir Path output)
      throws Exception {
    Path tokenFile = output.resolve("token");
    String address = nodes.address("first");
    Process leader =
        EmbeddedNodes.childJvm(
                FirstManager.class,
                nodes.dataDir("first").toString(),
                address,
                tokenFile.toString())
            .redirectOutput(output.resolve("log").toFile())
            .start();
    SwarmNode second = nodes.start("second");
    SwarmNode third = nodes.start("third");
    SwarmClient swarm = second.client().withTimeout(TIMEOUT);
    try {
      await("the swarm exists", () -> Files.exists(tokenFile) || !leader.isAlive());
      assertTrue(leader.isAlive(), Files.readString(output.resolve("log")));
      String token = Files.readString(tokenFile);
      for (SwarmNode node : List.of(second, third)) {
        join(() -> node.join(token, address), node::status);
        await("the manager is a voter", () -> node.status().controlAvailable());
      }
      swarm.services().create(container("web", "nginx").replicas(2)).awaitRunning(TIMEOUT);
    } finally {
      leader.destroyForcibly().waitFor();
    }

    assertEquals(4, swarm.services().scale("web", 4).awaitRunning(TIMEOUT).size());
    third.client().withTimeout(TIMEOUT).services().create(container("db", "postgres"));

    SwarmNode first = nodes.start("first");
    await(
        "the old leader has the changes that it missed",
        () -> first.manager().orElseThrow().requests().snapshot().services().size() == 2);
  }
}
