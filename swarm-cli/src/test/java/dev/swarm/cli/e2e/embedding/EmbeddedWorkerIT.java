package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedWorkerIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void joinsTheDaemonAndServesTasksAndLogs(@TempDir Path directory) throws IOException {
    Path records = Path.of(System.getProperty("swarm.e2e.records", "target/e2e"));
    ScenarioLog scenarioLog = ScenarioLog.of("embedded-worker", records.resolve("embedded-worker"));
    SimpleEngine.Body logImage =
        task -> {
          task.log("running " + task.task().getSpec().getContainer().getImage());
          new CountDownLatch(1).await();
        };
    try (LoopbackNode daemon = new LoopbackNode("daemon", directory, scenarioLog);
        SimpleEngine engine = SimpleEngine.of("container", logImage);
        WorkerNode worker =
            WorkerNode.builder(directory.resolve("w"))
                .hostname("embedded")
                .engine(engine)
                .start()) {
      daemon.swarm("init", "--advertise-addr", daemon.address()).ok();

      worker.join(daemon.swarm("join-token", "-q", "worker").line(), daemon.address());

      daemon.swarm("service", "create", "-d", "--no-resolve-image", "--name", "web", "app:1").ok();
      Poller.await(
          "the task's log reaches the daemon",
          LIMIT,
          () ->
              daemon
                  .swarm("service", "logs", "web")
                  .out()
                  .contains("@embedded    | running app:1"));

      String id = worker.id();
      worker.leave(false);
      Poller.await(
          "the worker is down",
          LIMIT,
          () -> daemon.ask("nodes", id).at("/Status/State").asText().equals("down"));
      assertEquals(List.of(), engine.list().toCompletableFuture().join());
    }
  }
}
