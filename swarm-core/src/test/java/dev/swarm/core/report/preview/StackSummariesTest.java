package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.StackSummary;
import dev.swarm.v1.StackSummary.State;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class StackSummariesTest {
  private static final ServiceSpec WEB = replicated("shop_web", 2);
  private static final ServiceSpec PENDING = constraint(replicated("shop_db", 1), "node.id==none");
  private static final ServiceSpec STOPPED = with(global("shop_agent"), StoppedServices::stop);

  private static StackSummary summary(ServiceSpec... services) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.withNetworkPlugin(cluster.node("n1"), Node.OVERLAY_AS_TOLD);
    cluster.running(replicated("in-no-stack", 1));
    NetworkSpec.Builder front = NetworkSpec.newBuilder();
    front.getAnnotationsBuilder().setName("front");
    String network = cluster.network(front.build()).orElseThrow().id();
    for (ServiceSpec service : services) {
      cluster.submit(network(label(service, StackLabel.KEY, "shop"), network));
    }
    cluster.settle();
    List<StackSummary> stacks =
        StackSummaries.list(
                cluster.snapshot(),
                ObjectStates.of(cluster.snapshot(), cluster.now()),
                cluster.now())
            .getStacksList();
    assertEquals(List.of("shop"), stacks.stream().map(StackSummary::getName).toList());
    return stacks.getFirst();
  }

  @Test
  void stateFollowsTheServicesThatShouldRun() {
    assertEquals(State.RUNNING, summary(WEB).getState());
    assertEquals(State.PARTLY_STOPPED, summary(WEB, STOPPED).getState());
    assertEquals(State.STOPPED, summary(STOPPED, job("shop_migrate", 1, 1)).getState());
    assertEquals(State.DOWN, summary(PENDING, STOPPED).getState());
  }

  @Test
  void stackWithASiteIsDegradedWhileTheProxyIsDisabled() {
    StackSummary summary = summary(label(WEB, "dev.swarm.domain", "shop.example.com:80"));

    assertEquals(State.DEGRADED, summary.getState());
    assertEquals(
        List.of("https://shop.example.com is not served: the proxy is disabled"),
        summary.getReasonsList());
  }

  @Test
  void dataThatBackupsLeaveOutIsMarked() {
    ServiceSpec.Builder anonymous = WEB.toBuilder();
    anonymous
        .getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setTarget("/data");

    assertTrue(summary(anonymous.build()).getUnsavedData());
    assertFalse(summary(WEB).getUnsavedData());
  }

  @Test
  void degradedStackNamesTheServiceThatLacksTasks() {
    StackSummary summary = summary(WEB, PENDING);

    assertEquals(State.DEGRADED, summary.getState());
    assertEquals("shop_db runs 0 of 1 tasks", summary.getReasons(0));
    assertTrue(summary.getReasons(1).startsWith("service shop_db: 1 task is pending"));
  }
}
