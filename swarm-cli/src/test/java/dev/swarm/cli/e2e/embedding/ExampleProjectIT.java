package dev.swarm.cli.e2e.embedding;

import static dev.swarm.node.client.Specs.generic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The documented examples, built as a separate Maven project against this build's artifacts. */
final class ExampleProjectIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void examplesBuildAndRun(@TempDir Path directory) throws Exception {
    ExampleProject project = ExampleProject.build(directory);

    twoNodesDrainTheWorker(project, directory.resolve("two-nodes"));
    workerNeedsOnlyTheWorkerModule(project, directory);
    composeFileIsDeployed(project, directory.resolve("stack"));
  }

  private static void composeFileIsDeployed(ExampleProject project, Path data) throws IOException {
    String file = "../examples/embedding/cluster/shop.yml";
    List<String> command =
        project.command(
            "cluster", "DeployStack", data.toString(), "127.0.0.1:" + FreePorts.port(), file);
    assertEquals(
        List.of("plans shop_db", "plans shop_web", "shop_db runs 1", "shop_web runs 2"),
        ExternalCommands.run(command, Map.of(), LIMIT).ok().lines().toList());
  }

  private static void twoNodesDrainTheWorker(ExampleProject project, Path data) throws IOException {
    String address = "127.0.0.1:" + FreePorts.port();

    List<String> printed =
        ExternalCommands.run(
                project.command("cluster", "TwoNodes", data.toString(), address), Map.of(), LIMIT)
            .ok()
            .lines()
            .toList();

    try (SwarmNode manager = SwarmNode.builder(data.resolve("a")).listen(address).start()) {
      String line = "runs on " + manager.id();
      assertEquals(List.of(line, line, line), printed);
    }
  }

  private static void workerNeedsOnlyTheWorkerModule(ExampleProject project, Path directory)
      throws IOException, InterruptedException {
    String classPath = project.classPath("worker");
    for (String library : List.of("swarm-manager", "ratis", "jetty", "docker-java", "micrometer")) {
      assertFalse(classPath.contains("/" + library), classPath);
    }
    String address = "127.0.0.1:" + FreePorts.port();
    Path log = directory.resolve("worker.log");
    try (SwarmNode manager = SwarmNode.builder(directory.resolve("m")).listen(address).start()) {
      manager.init(address);
      SwarmClient swarm = manager.client().withTimeout(LIMIT);
      ProcessBuilder builder =
          new ProcessBuilder(
              project.command("worker", "JoinAsWorker", "" + directory.resolve("w"), address));
      builder.environment().put("JOIN_TOKEN", swarm.joinTokens().worker());
      Process worker = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        swarm.services().create(generic("once", "echo", "ping").job(1, 1)).awaitCompletion(LIMIT);

        worker.getOutputStream().write("\n".getBytes(UTF_8));
        worker.getOutputStream().close();
        assertTrue(worker.waitFor(LIMIT), "the JVM exits after the node is closed");
        assertEquals(0, worker.exitValue());
        assertTrue(Files.readAllLines(log).contains("ping"));
      } finally {
        worker.destroyForcibly().waitFor();
        System.out.println(Files.readString(log));
      }
    }
  }
}
