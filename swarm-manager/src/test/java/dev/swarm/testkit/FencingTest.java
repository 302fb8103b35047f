package dev.swarm.testkit;

import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.client.JobSchedule;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FencingTest {
  private final BlockingQueue<TaskContext> started = new LinkedBlockingQueue<>();

  private TestCluster start(String runtime) {
    return TestCluster.start(
        2,
        node ->
            SimpleEngine.of(
                runtime,
                task -> {
                  started.add(task);
                  if (!task.task().hasJobIteration()) {
                    new CountDownLatch(1).await();
                  } else if (task.attempt() == 1) {
                    throw new InterruptedException();
                  }
                }));
  }

  private TaskContext next() throws InterruptedException {
    return Objects.requireNonNull(started.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void tokenRisesAfterALongPauseAndForARecreatedService() throws Exception {
    try (TestCluster cluster = start("work")) {
      cluster.client().services().create(generic("one", "work", ""));
      TaskContext first = next();
      TestNode node = cluster.node(first.task().getNodeId());
      node.pause();
      cluster.advance(Duration.ofSeconds(5));
      node.restore();
      assertTrue(started.isEmpty());

      node.pause();
      CompletableFuture<Long> frozen = CompletableFuture.supplyAsync(first::fencingToken);
      cluster.advance(Duration.ofSeconds(45));
      long second = next().fencingToken();
      assertFalse(frozen.isDone());
      node.restore();
      assertTrue(second > frozen.get());

      cluster.client().services().remove("one");
      cluster.client().services().create(generic("one", "work", ""));
      assertTrue(next().fencingToken() > second);
    }
  }

  @Test
  void attemptsShareARunIdButRunsDoNot() throws Exception {
    try (TestCluster cluster = start("work")) {
      cluster
          .client()
          .services()
          .create(generic("job", "work", "").job(1, 1).schedule(JobSchedule.cron("@hourly")));
      cluster.advance(Duration.ofMinutes(121));
      List<TaskContext> tasks = List.of(next(), next(), next());
      assertEquals(List.of(1, 2, 1), tasks.stream().map(TaskContext::attempt).toList());
      assertEquals(tasks.get(0).runId(), tasks.get(1).runId());
      assertNotEquals(tasks.get(0).runId(), tasks.get(2).runId());
      assertEquals(
          Optional.of(Instant.parse("2026-01-01T01:00:00Z")), tasks.get(1).scheduledTime());
    }
  }

  @Test
  void containerReadsTheValuesThroughTemplates() throws Exception {
    try (TestCluster cluster = start("container")) {
      cluster
          .client()
          .services()
          .create(
              container("web", "nginx")
                  .env(
                      "A",
                      "{{.Task.FencingToken}} {{.Task.RunID}}"
                          + " {{.Task.Attempt}}{{.Task.ScheduledTime}}"));
      TaskContext task = next();
      assertEquals(
          "A=%d %s 1".formatted(task.fencingToken(), task.runId()),
          task.task().getSpec().getContainer().getEnv(0));
    }
  }
}
