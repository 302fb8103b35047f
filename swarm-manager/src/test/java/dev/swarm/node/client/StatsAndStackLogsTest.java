package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.StatsReport;
import docker.swarmkit.v1.Task;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StatsAndStackLogsTest {
  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

  @AutoClose
  private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine(output));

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
    Set<String> tasks = Set.of(start("shop_web", "shop"), start("shop_db", "shop"));
    start("blog_web", "blog");

    Set<String> seen = new HashSet<>();
    try (Feed<LogLine> feed = client.services().stackLogs("shop", LogQuery.all().follow())) {
      Iterator<LogLine> lines = feed.iterator();
      while (!seen.containsAll(tasks)) {
        // The three tasks take lines from one queue in turn.
        output.addAll(Set.of("a", "b", "c"));
        seen.add(lines.next().taskId());
      }
    }

    assertEquals(tasks, seen);
    assertThrows(NotFoundException.class, () -> client.services().stackLogs("", LogQuery.all()));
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
