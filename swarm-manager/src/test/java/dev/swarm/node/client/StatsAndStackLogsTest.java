package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.StatsReport;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.Task;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StatsAndStackLogsTest {
  private final CountDownLatch following = new CountDownLatch(1);

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(0, node -> SimpleEngine.of("container", this::logTwice));

  private final SwarmClient client = cluster.client();

  @Test
  void engineWithoutUsageIsReportedAsUnmeasuredInsteadOfZero() {
    cluster.addNode("w1");
    client.services().create(container("web", "nginx").reserve(0.5, 0)).awaitRunning(TIMEOUT);

    StatsReport report = client.stats().ofService("web");

    assertEquals(NodeStats.Status.OK, report.getNodes(0).getStatus());
    assertEquals(0, report.getNodes(0).getSampledTasks());
    assertFalse(report.getServices(0).hasUsage());
    assertEquals(500_000_000, report.getServices(0).getReserved().getNanoCpus());
    assertEquals("web.1", report.getTasks(0).getName());
    assertThrows(NotFoundException.class, () -> client.stats().ofNode("nope"));
  }

  @Test
  void stackLogsIncludeEveryServiceOfTheStack() {
    cluster.addNode("w1");
    String web = start("shop_web", "shop");
    String db = start("shop_db", "shop");
    start("blog_web", "blog");

    try (Feed<LogLine> feed = client.services().stackLogs("shop", LogQuery.all().follow())) {
      Iterator<LogLine> lines = feed.iterator();
      following.countDown();
      Map<String, Long> linesByTask =
          Stream.generate(lines::next).limit(4).collect(groupingBy(LogLine::taskId, counting()));
      assertEquals(Map.of(web, 2L, db, 2L), linesByTask);
    }

    assertThrows(NotFoundException.class, () -> client.services().stackLogs("", LogQuery.all()));
  }

  private void logTwice(TaskContext task) throws InterruptedException {
    task.log("started");
    following.await();
    task.log("followed");
    new CountDownLatch(1).await();
  }

  private String start(String name, String stack) {
    Task task =
        client
            .services()
            .create(container(name, "nginx").label("com.docker.stack.namespace", stack))
            .awaitRunning(TIMEOUT)
            .getFirst();
    return task.getId();
  }
}
