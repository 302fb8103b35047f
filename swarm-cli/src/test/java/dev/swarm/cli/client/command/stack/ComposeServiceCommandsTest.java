package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComposeServiceCommandsTest {
  private static final String PROJECT =
      """
      services:
        api: {image: a, depends_on: [db], deploy: &quick {update_config: {monitor: 10ms}}}
        db: {image: a, deploy: *quick}
        web: {image: a, depends_on: [api], deploy: *quick}
      """;

  @TempDir Path folder;

  private String compose(StackTestCluster cluster, String verb) {
    Outcome outcome =
        cluster.run("", "compose", verb, "-p", "app", "--project-directory=" + folder);
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.out();
  }

  @Test
  void dependenciesStopLastAndStartFirstIfTheFileExists() throws IOException {
    try (StackTestCluster cluster = new StackTestCluster(folder)) {
      cluster.deploy("app", PROJECT, "--resolve-image=never");
      Path file = Files.writeString(folder.resolve("compose.yaml"), PROJECT);
      assertEquals("web: stopped\napi: stopped\ndb: stopped\n", compose(cluster, "stop"));
      for (String verb : List.of("start", "restart")) {
        cluster.events.clear();
        var _ = compose(cluster, verb);
        assertEquals(
            List.of("app_db started", "app_api started", "app_web started"), cluster.events);
      }
      Files.delete(file);
      assertEquals("api: stopped\ndb: stopped\nweb: stopped\n", compose(cluster, "stop"));
    }
  }
}
