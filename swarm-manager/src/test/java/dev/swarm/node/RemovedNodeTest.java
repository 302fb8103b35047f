package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.worker.engine.SimpleEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovedNodeTest {
  private final AtomicInteger running = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeThatWasRemovedWhileAwayStopsItsTasks(boolean wasManager, @TempDir Path directory)
      throws IOException {
    try (SimpleEngine engine = SimpleEngine.of("work", context -> work());
        EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("first");
      var tokens = first.client().joinTokens();
      if (wasManager) {
        join(nodes, nodes.start("second"), tokens.manager());
      }
      SwarmNode away = nodes.start(nodes.builder("away").engine(engine));
      join(nodes, away, wasManager ? tokens.manager() : tokens.worker());
      await("all vote", () -> first.health().quorum().managers() == (wasManager ? 3 : 1));
      first.client().services().create(generic("db", "work", ""));
      await("the task runs", () -> running.get() == 1);
      String id = away.id();
      away.close();
      if (wasManager) {
        first.client().nodes().demote(id);
      }
      await(
          "the node is removed",
          () -> {
            first.client().nodes().forceRemove(id);
            return true;
          });
      assertEquals(1, running.get());

      SwarmNode back = nodes.start(nodes.builder("away").engine(engine));
      await("the task has stopped", () -> running.get() == 0);
      await("the node knows", () -> back.status().error().contains("it was removed"));
      back.leave(true);
    }
  }

  private static void join(EmbeddedNodes nodes, SwarmNode node, String token) {
    EmbeddedNodes.join(() -> node.join(token, nodes.address("first")), node::status);
  }

  private void work() throws InterruptedException {
    running.incrementAndGet();
    try {
      new CountDownLatch(1).await();
    } finally {
      running.decrementAndGet();
    }
  }
}
