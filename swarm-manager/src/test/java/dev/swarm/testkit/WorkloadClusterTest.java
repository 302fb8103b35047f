package dev.swarm.testkit;

import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.Workload;
import dev.swarm.node.client.Specs;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkloadClusterTest {
  private final List<Long> tokens = new CopyOnWriteArrayList<>();
  private final Workload outbox = Workload.singleton("outbox", this::send).withSecret("key", "k");

  @RegisterExtension final SwarmExtension swarm = SwarmExtension.of(3, outbox);

  private void send(TaskContext task) throws InterruptedException {
    assertEquals(1, task.secret("key").length);
    tokens.add(task.fencingToken());
    new CountDownLatch(1).await();
  }

  private static Task running(TestCluster cluster, String service) {
    return cluster.client().services().rollout(service).awaitRunning(ofMinutes(1)).getFirst();
  }

  @Test
  void singletonMovesAfterAKill(TestCluster cluster) {
    String node = running(cluster, "outbox").getNodeId();
    cluster.advance(ofMinutes(1));

    cluster.node(node).kill();
    cluster.advance(ofMinutes(1));

    assertNotEquals(node, running(cluster, "outbox").getNodeId());
    assertEquals(2, tokens.size());
    assertTrue(tokens.get(1) > tokens.get(0));
  }

  @Test
  void workloadsRunBesideTheTestsOwnEngine() {
    try (var cluster = TestCluster.start(1, node -> SimpleEngine.of("once", task -> {}), outbox)) {
      var job = Specs.generic("job", "once", "").job(1, 1);
      cluster.client().services().create(job).awaitCompletion(ofMinutes(1));
      cluster.advance(ofMinutes(1));
      assertEquals(1, tokens.size());
    }
  }

  @Test
  void scheduledWorkloadFollowsTheClustersClock() {
    List<Instant> runs = new CopyOnWriteArrayList<>();
    Workload report =
        Workload.scheduled(
            "report", "0 3 * * *", task -> runs.add(task.scheduledTime().orElseThrow()));
    try (var cluster = TestCluster.start(3, outbox, report)) {
      cluster.node("node-1").kill();
      cluster.advance(Duration.ofDays(2));

      assertEquals(
          List.of(Instant.parse("2026-01-01T03:00:00Z"), Instant.parse("2026-01-02T03:00:00Z")),
          runs);
      assertNotEquals(cluster.node("node-1").id(), running(cluster, "outbox").getNodeId());
    }
  }

  @Test
  void failingWorkloadBacksOffToTwentySeconds() {
    AtomicInteger starts = new AtomicInteger();
    Workload failing =
        Workload.singleton(
            "failing",
            task -> {
              starts.incrementAndGet();
              throw new IllegalStateException("no database");
            });
    try (var cluster = TestCluster.start(1, failing)) {
      cluster.advance(ofMinutes(2));
      starts.set(0);
      cluster.advance(ofMinutes(2));
      assertTrue(starts.get() >= 5 && starts.get() <= 8, starts + " starts");
    }
  }

  @Test
  void invalidWorkloadsAreRejected() {
    Workload never = Workload.scheduled("report", "at night", task -> {});
    assertThrows(IllegalArgumentException.class, () -> TestCluster.start(1, never));
    assertEquals(
        "two workloads have the name 'outbox'; rename one of them",
        assertThrows(IllegalArgumentException.class, () -> TestCluster.start(1, outbox, outbox))
            .getMessage());
  }
}
