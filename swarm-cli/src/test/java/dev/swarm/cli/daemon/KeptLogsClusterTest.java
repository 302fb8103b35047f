package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.Feed;
import dev.swarm.node.client.LogLine;
import dev.swarm.node.client.LogQuery;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads kept logs with the Java client, from a worker and a manager on loopback. */
class KeptLogsClusterTest {
  @TempDir Path directory;

  private final String address = InProcessNodes.freeAddress();
  private final AtomicInteger runs = new AtomicInteger();

  @AutoClose
  private final SimpleEngine engine =
      SimpleEngine.of(
          "container",
          task -> {
            int run = runs.incrementAndGet();
            task.log("run " + run);
            if (run == 1) {
              throw new IOException("crashed");
            }
            new CountDownLatch(1).await();
          });

  @Test
  void linesOutliveTheirTasksAndTheLeaderButNotTheirService() throws IOException {
    try (SwarmNode worker = builder("worker").engine(engine).start()) {
      String id;
      try (SwarmNode manager = builder("manager").listen(address).start()) {
        manager.init(address);
        SwarmClient client = manager.client();
        worker.join(client.joinTokens().worker(), address);
        client
            .services()
            .create(
                Specs.container("web", "app")
                    .constraint("node.hostname==worker")
                    .restart(RestartCondition.ANY, Duration.ofMillis(1)));
        id = client.services().get("web").getId();
        await("the second run", () -> runs(client).contains("run 2"));
        client.services().scale("web", 0);
        await("the tasks are removed", () -> engine.list().toCompletableFuture().join().isEmpty());
        assertEquals(List.of("run 1", "run 2"), runs(client));
      }
      try (SwarmNode manager = builder("manager").listen(address).start()) {
        await("the worker's lines", () -> runs(manager.client()).size() == 2);

        manager.client().services().remove("web");
        manager.client().services().create(Specs.container("web", "app").replicas(0));
        assertEquals(List.of(), runs(manager.client()));
        Path kept = directory.resolve("worker/swarm/task-logs");
        await("the files are deleted", () -> !Files.exists(kept.resolve(id)));
        worker.leave(false);
        assertFalse(Files.exists(kept));
      }
    }
  }

  private SwarmNode.Builder builder(String name) {
    return SwarmNode.builder(directory.resolve(name)).hostname(name);
  }

  private static List<String> runs(SwarmClient client) {
    List<String> texts = new ArrayList<>();
    try (Feed<LogLine> lines = client.services().logs("web", LogQuery.all())) {
      lines.forEach(line -> texts.add(line.text()));
    }
    return texts.stream().filter(text -> text.startsWith("run ")).sorted().toList();
  }
}
