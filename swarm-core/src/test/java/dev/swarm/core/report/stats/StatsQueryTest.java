package dev.swarm.core.report.stats;

import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.GetStatsRequest;
import dev.swarm.v1.HostMemory;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.ServiceStats;
import dev.swarm.v1.StatsReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatsQueryTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private final NodeId b = cluster.node("b");
  private final ServiceId web = cluster.running(cpus(global("web"), 1));
  private final ServiceId log = cluster.running(global("log"));

  @Test
  void nodeWithoutDataLeavesUsageAbsentAndServiceSumsPartial() {
    StatsReport report =
        report(
            GetStatsRequest.newBuilder(),
            Map.of(
                a,
                NodeSample.of(Map.of(task(web, a), amount(5, 70), task(log, a), amount(1, 30))),
                b,
                NodeSample.missing(NodeStats.Status.UNSUPPORTED, "Docker Engine")));

    assertEquals(amount(6, 100), report.getNodes(0).getUsage());
    assertFalse(report.getNodes(1).hasUsage());
    assertEquals("Docker Engine", report.getNodes(1).getMessage());
    ServiceStats stats = report.getServices(1);
    assertEquals("web", stats.getName());
    assertEquals(List.of(2, 1), List.of(stats.getTasks(), stats.getSampledTasks()));
    assertEquals(amount(5, 70), stats.getUsage());
    assertEquals(amount(2_000_000_000L, 0), stats.getReserved());
    assertEquals(0, report.getTasksCount());
  }

  @Test
  void nodeCannotReportForeignTasksOrValuesThatOverflow() {
    ResourceAmount absurd = amount(Long.MAX_VALUE, -1);
    StatsReport report =
        report(
            GetStatsRequest.newBuilder(),
            Map.of(
                a,
                NodeSample.of(
                    Map.of(task(web, a), absurd, task(log, a), absurd, task(web, b), absurd)),
                b,
                NodeSample.of(Map.of())));

    assertEquals(amount(Long.MAX_VALUE, 0), report.getNodes(0).getUsage());
    assertEquals(1, report.getServices(1).getSampledTasks());
    assertTrue(report.getNodes(1).getMessage().startsWith("2 of 2 tasks were not measured"));
  }

  @Test
  void filtersSelectTheTasksToAskForAndToList() {
    var request =
        GetStatsRequest.newBuilder().addServiceIds(web.value()).addNodeIds("b").setTasks(true);
    assertEquals(
        Map.of(b, List.of(task(web, b))),
        new StatsQuery(cluster.snapshot(), request.build()).targets());

    StatsReport report =
        report(request, Map.of(b, NodeSample.of(Map.of(task(web, b), amount(3, 4)))));
    assertEquals(List.of(1, 1), List.of(report.getNodesCount(), report.getServicesCount()));
    assertEquals("web.b", report.getTasks(0).getName());
    assertEquals(amount(3, 4), report.getTasks(0).getUsage());
    assertTrue(StatsQuery.check(cluster.snapshot(), request.addNodeIds("c").build()).isPresent());
  }

  @Test
  void hostMemoryIsShownForIdleNodesButNotForDownNodes() {
    NodeId idle = cluster.node("c");
    cluster.state(b, Node.State.DOWN);
    HostMemory memory = HostMemory.newBuilder().setTotalBytes(100).setAvailableBytes(40).build();
    HostReport host = HostReport.newBuilder().setMemory(memory).build();

    StatsReport report =
        new StatsQuery(cluster.snapshot(), GetStatsRequest.getDefaultInstance())
            .report(
                Map.of(),
                Map.of(a, HostReport.getDefaultInstance(), b, host, idle, host),
                cluster.now());

    assertEquals(
        List.of(false, false, true),
        report.getNodesList().stream().map(NodeStats::hasHostMemory).toList());
    assertEquals(memory, report.getNodes(2).getHostMemory());
  }

  private StatsReport report(GetStatsRequest.Builder request, Map<NodeId, NodeSample> samples) {
    return new StatsQuery(cluster.snapshot(), request.build())
        .report(samples, Map.of(), cluster.now());
  }

  private String task(ServiceId service, NodeId node) {
    return cluster
        .only(cluster.tasks(service).stream().filter(task -> task.node().equals(node)).toList())
        .id()
        .value();
  }

  private static ResourceAmount amount(long nanoCpus, long memoryBytes) {
    return ResourceAmount.newBuilder().setNanoCpus(nanoCpus).setMemoryBytes(memoryBytes).build();
  }
}
