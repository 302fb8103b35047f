package dev.swarm.cli.client.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.core.model.WireMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRmCommandTest {
  private static final String DEMOTING =
      FakeDaemon.error(
          400, "node a is a cluster manager, because " + WireMarker.DEMOTION_UNFINISHED.text());

  @TempDir private Path folder;

  @Test
  void removalDirectlyAfterADemotionWaitsForIt() throws IOException {
    Iterator<String> answers = List.of(DEMOTING, DEMOTING, FakeDaemon.ok("{}")).iterator();

    Outcome outcome = new CommandRunner(folder, _ -> answers.next()).run("node", "rm", "a");

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals("a\n", outcome.out());
  }

  @Test
  void demotionThatNeverFinishesFailsTheRemoval() throws IOException {
    Outcome outcome = new CommandRunner(folder, _ -> DEMOTING).run("node", "rm", "a");

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("its demotion has not finished"), outcome.err());
  }

  @Test
  void otherRefusalIsNotRetried() throws IOException {
    Outcome outcome =
        new CommandRunner(folder, _ -> FakeDaemon.error(400, "node a is not down"))
            .run("node", "rm", "a");

    assertEquals(1, outcome.code());
    assertEquals(1, outcome.requests().size());
  }
}
