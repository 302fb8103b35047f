package dev.swarm.node.client;

import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.generic;
import static dev.swarm.node.client.Specs.process;
import static dev.swarm.node.client.Specs.stack;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.manager.Manager;
import dev.swarm.worker.Worker;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests services whose tasks are Java code, from the client to the engine. */
class CustomRuntimeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Manager manager = Manager.inMemory();
  private final SwarmClient client = SwarmClient.of(manager.localChannel());
  private final List<Runnable> closers = new ArrayList<>();
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    closers.forEach(Runnable::run);
    manager.close();
  }

  private void worker(SimpleEngine.Body body) {
    manager.ready().toCompletableFuture().join();
    NodeId id = manager.admitWorker().toCompletableFuture().join();
    SimpleEngine engine = SimpleEngine.of("demo", body);
    Worker worker =
        Worker.builder()
            .nodeId(id::value)
            .hostname("host")
            .engine(engine)
            .manager(() -> manager.link(id))
            .build();
    closers.addAll(List.of(worker::close, engine::close));
    worker.start();
  }

  @Test
  void updateChangesThePayload() throws Exception {
    worker(task -> {
      seen.add(task.payload());
      new CountDownLatch(1).await();
    });
    client.services().create(generic("app", "demo", "one"));
    assertEquals("one", seen.take());

    client.services().update("app", app -> app.payload("two"));

    assertEquals("two", seen.take());
    assertThrows(IllegalStateException.class, () -> container("web", "nginx").payload("two"));
  }

  @Test
  void taskReadsItsSecretsAndConfigsAndFollowsARotation() throws Exception {
    worker(task -> {
      seen.add(
          new String(task.secret("key"), UTF_8) + " " + new String(task.config("mode"), UTF_8));
      new CountDownLatch(1).await();
    });
    client.secrets().create("key", "s1".getBytes(UTF_8));
    client.configs().create("settings", "fast".getBytes(UTF_8));
    ServiceBuilder app = generic("app", "demo", "").secret("key").config("settings", "mode");

    client.services().create(app);
    assertEquals("s1 fast", seen.take());
    assertThrows(InvalidRequestException.class, () -> client.secrets().remove("key"));
    assertThrows(InvalidRequestException.class, () -> client.configs().remove("settings"));

    client.secrets().rotate("key", "s2".getBytes(UTF_8), false);
    assertEquals("s2 fast", seen.take());

    client
        .stacks()
        .deploy(
            "shop",
            stack()
                .secret("own", "s3".getBytes(UTF_8))
                .service(
                    generic("other", "demo", "").secret("own", "key").config("settings", "mode")));
    assertEquals("s3 fast", seen.take());
    assertThrows(
        InvalidRequestException.class,
        () -> client.services().create(process("date", "date").secret("key")));
  }

  @Test
  void stackTraceOfAFailedTaskIsInItsServiceLogs() {
    worker(task -> task.secret("absent"));
    Rollout app =
        client
            .services()
            .create(
                generic("app", "demo", "").job(1, 1).restart(RestartCondition.NONE, Duration.ZERO));
    assertThrows(RolloutFailedException.class, () -> app.awaitCompletion(TIMEOUT));

    try (Feed<LogLine> logs = client.services().logs("app", LogQuery.all())) {
      List<String> errors = logs.stream().filter(LogLine::stderr).map(LogLine::text).toList();
      assertTrue(
          errors.getFirst().contains("no secret with the target 'absent'"), errors::toString);
      assertTrue(errors.stream().anyMatch(line -> line.contains("at " + getClass().getName())));
    }
  }

  @Test
  void timeoutNamesATaskThatIgnoresItsInterrupt() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    worker(context -> released.join());
    try {
      String stuck =
          client
              .services()
              .create(generic("app", "demo", "one"))
              .awaitRunning(TIMEOUT)
              .getFirst()
              .getId();

      Rollout update = client.services().restart("app");

      String expected =
          "task app.1 on node host: the previous task " + stuck + " was asked to stop";
      Deadline deadline = RetryingManagerConnection.after(TIMEOUT);
      String message;
      do {
        message =
            String.valueOf(
                assertThrows(
                        WaitTimeoutException.class,
                        () -> update.awaitRunning(Duration.ofMillis(50)))
                    .getMessage());
      } while (!message.contains(expected) && !deadline.isExpired());
      assertTrue(message.contains(expected), message);
    } finally {
      released.complete(null);
    }
  }
}
