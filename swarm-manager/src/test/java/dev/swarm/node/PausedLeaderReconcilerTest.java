package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Requeue;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PausedLeaderReconcilerTest {
  /** Leads a new swarm, and triggers a key for each byte on its standard input. */
  public static final class Leader {
    private Leader() {}

    public static void main(String[] args) throws IOException {
      try (SwarmNode node = SwarmNode.builder(Path.of(args[0])).listen(args[1]).start()) {
        node.init(args[1]);
        ReconcileLoop loop =
            node.reconcile(
                node.client().services(),
                Map.of(),
                (key, cache, token) -> {
                  System.out.println("call " + token);
                  return Requeue.NEVER;
                });
        var _ = node.onRoleChange(role -> System.out.println("role " + role));
        System.out.println("join " + node.client().joinTokens().manager());
        do {
          loop.trigger("key");
        } while (System.in.read() >= 0);
      }
    }
  }

  @TempDir private Path directory;

  private List<String> printed(String prefix) throws IOException {
    return Files.readAllLines(directory.resolve("output"), UTF_8).stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  private static void signal(Process process, String name) throws Exception {
    String command = "kill -" + name + " " + process.pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
  }

  @Test
  void leaderThatWakesAfterAnElectionStartsNoCallWithItsOldToken() throws Exception {
    assumeTrue(TestSuite.FULL, "starts a second JVM");
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      Process leader =
          EmbeddedNodes.childJvm(Leader.class, nodes.dataDir("a").toString(), nodes.address("a"))
              .redirectOutput(directory.resolve("output").toFile())
              .start();
      try {
        await("the first call", () -> !printed("call ").isEmpty());
        String joinToken = printed("join ").getFirst();
        AtomicLong successor = new AtomicLong();
        for (SwarmNode node : List.of(nodes.start("b"), nodes.start("c"))) {
          EmbeddedNodes.join(() -> node.join(joinToken, nodes.address("a")), node::status);
          node.reconcile(
              node.awaitManager(EmbeddedNodes.TIMEOUT).nodes(),
              Map.of(),
              (key, cache, token) -> {
                successor.set(token);
                return Requeue.NEVER;
              });
        }
        signal(leader, "STOP");
        String old = printed("call ").getFirst();
        await("the successor's call", () -> successor.get() > 0);
        leader.getOutputStream().write(0);
        leader.getOutputStream().flush();
        signal(leader, "CONT");
        await("the former leader follows", () -> printed("role ").contains("MANAGER"));

        assertEquals(1, printed("call ").stream().filter(old::equals).count());
        assertTrue(Long.parseLong(old) < successor.get());
      } finally {
        leader.destroyForcibly().waitFor();
      }
    }
  }
}
