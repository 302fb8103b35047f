package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.identity.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClonedDiskTest {
  @TempDir Path directory;

  @Test
  void copyOfAManagerIsRefusedAndCanLeaveWithoutHarmingTheOriginal() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("first");
      SwarmNode joining = nodes.start("second");
      String token = first.client().joinTokens().manager();
      EmbeddedNodes.join(() -> joining.join(token, nodes.address("first")), joining::status);
      await("both vote", () -> joining.status().remoteManagers().size() == 2);
      joining.close();
      FileTree.of(nodes.dataDir("second")).restore(nodes.dataDir("copy"));
      // On another machine, the stored listen address would be free.
      NodeDirectory files = new NodeDirectory(nodes.dataDir("copy"), new SecureRandom());
      NodeDirectory.State state = files.state().orElseThrow();
      files.store(
          new NodeDirectory.State(
              nodes.address("copy"), state.advertise(), state.dataPath(), state.managers()));
      SwarmNode original = nodes.start("second");
      await("the original is back", () -> isReady(first.checkHealth().facts(), "second"));

      SwarmNode copy = nodes.start("copy");
      await("the copy knows", () -> copy.status().error().contains("is a copy of node second"));
      await("its manager has stopped", () -> copy.manager().isEmpty());
      await(
          "health names it",
          () -> original.health().problems().toString().contains("has a copy at"));
      assertThrows(NodeStateException.class, () -> copy.changeAddress(nodes.address("copy"), ""));

      copy.leave(true);
      await("the original is ready", () -> isReady(first.checkHealth().facts(), "second"));
      assertEquals(2, first.health().quorum().managers());
      assertTrue(original.manager().isPresent());
    }
  }

  private static boolean isReady(HealthFacts facts, String name) {
    return facts.nodes().stream()
        .anyMatch(node ->
            node.name().equals(name)
                && node.state() == Node.State.READY
                && node.beat().isPresent());
  }
}
