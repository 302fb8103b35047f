package dev.swarm.core.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.plan.Controller;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that adding a controller takes only one class and an entry in the controller list. */
class SampleControllerTest {
  private static Controllers withSample() {
    List<Controller<?>> list = new ArrayList<>(Controllers.ALL.list());
    list.add(new DrainedNodeRemover());
    return new Controllers(list);
  }

  @Test
  void customControllerRunsAndRemovesADrainedNode() {
    ClusterFixture clusterFixture = new ClusterFixture(withSample());
    NodeId first = clusterFixture.node("a");
    NodeId second = clusterFixture.node("b");
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 2));
    clusterFixture.run();
    clusterFixture.availability(first, Availability.DRAIN);
    clusterFixture.run();
    assertTrue(clusterFixture.snapshot().nodes().contains(first), "its tasks have only just left");
    clusterFixture.historyLimit(0);
    clusterFixture.advanceTime(DrainedNodeRemover.EMPTY_FOR.plus(Duration.ofMinutes(1)));
    assertFalse(clusterFixture.snapshot().nodes().contains(first));
    assertTrue(clusterFixture.snapshot().nodes().contains(second));
    assertEquals(2, clusterFixture.liveTasks(web).size());
  }

  @Test
  void customControllerStillRemovesDrainedNodeAfterLeaderChange() {
    ClusterFixture clusterFixture = new ClusterFixture(withSample());
    NodeId node = clusterFixture.node("a");
    clusterFixture.availability(node, Availability.DRAIN);
    clusterFixture.settle();
    clusterFixture.failOver();
    clusterFixture.advanceTime(DrainedNodeRemover.EMPTY_FOR);
    assertFalse(clusterFixture.snapshot().nodes().contains(node));
  }

  @Test
  void twoControllersForTheSameKindOfWorkItemAreRejected() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new Controllers(List.of(new DrainedNodeRemover(), new DrainedNodeRemover())));
  }
}
