package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code swarm demo --engine}, which runs a stack on three nodes and powers one off. */
@NeedsHosts
@FullSuiteOnly
final class EngineDemoIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @Test
  void demoServesRequestsOnEveryNodeAndPreservesClientIp(@TempDir Path home) throws IOException {
    CommandResult demo =
        ExternalCommands.run(
            List.of(DaemonProcess.program().toString(), "demo", "--engine"),
            Map.of("SWARM_DAEMON_JAVA_OPTS", "-Djava.io.tmpdir=" + home),
            LIMIT);
    ScenarioLog.of(
            "engine-demo",
            Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("engine-demo"))
        .ran(demo);
    List<String> lines = demo.ok().lines().toList();
    // Two requests per node: to three nodes, then to the two that remain.
    assertEquals(10, count(lines, "shop_page\\.\\d on \\w+ saw 10\\.87\\.0\\.254"));
    assertEquals(10, count(lines, "shop_store\\.\\d on \\w+ saw 10\\.0\\.\\d+\\.\\d+"));
    assertTrue(lines.stream().anyMatch(line -> line.matches(".* worker1 +Down .*")));
    try (var files = Files.list(home)) {
      assertEquals(List.of(), files.toList(), "it left files");
    }
  }

  private static long count(List<String> lines, String pattern) {
    return lines.stream().filter(line -> line.matches(pattern)).count();
  }
}
