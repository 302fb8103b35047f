package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Service;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.report.preview.StackSummaries;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.StackSummary;
import docker.swarmkit.v1.RemoveServiceRequest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what an owner is told about the proxy and its sites. */
class ProxyOverviewTest {
  private final RouteOptionFixture swarm = new RouteOptionFixture();

  private List<String> warningsOfRemoving(String name) {
    Service service = swarm.cluster.snapshot().serviceNamed(name).orElseThrow();
    var request = RemoveServiceRequest.newBuilder().setServiceId(service.id().value()).build();
    return swarm.cluster.accept(ProxyServiceGuard.remove(request)).getWarningsList();
  }

  private StackSummary summary() {
    Snapshot state = swarm.cluster.snapshot();
    Instant now = swarm.cluster.now();
    return StackSummaries.list(state, ObjectStates.of(state, now), now).getStacks(0);
  }

  @Test
  void stackSummaryHasItsSitesWithTheirOptions() {
    swarm.serve("web", "shop.example.com:80", "compress=true", "header.X-A=b", "protocol=h2c");

    DomainStatus site = summary().getSites(0);
    assertEquals("shop.example.com", site.getName());
    assertEquals(
        List.of("compress", "header.X-A=(hidden)", "protocol=h2c"),
        site.getBackends(0).getOptionsList());
  }

  @Test
  void failedSiteDegradesItsStack() {
    swarm.cluster.submit(swarm.site("web", "*.example.com:80"));
    swarm.settle();

    StackSummary stack = summary();
    assertEquals(StackSummary.State.DEGRADED, stack.getState());
    assertEquals(1, stack.getReasonsCount());
    assertTrue(stack.getReasons(0).startsWith("https://*.example.com is not served"));
  }

  @Test
  void onlyRemovingTheProxyWarnsThatAllSitesGoDown() {
    swarm.serve("web", "shop.example.com:80");

    assertTrue(warningsOfRemoving("swarm-proxy").getFirst().contains("every site is down"));
    assertEquals(List.of(), warningsOfRemoving("shop_web"));
  }
}
