package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.orchestrator.ServiceController.ServiceKey;
import dev.swarm.core.plan.Key;
import dev.swarm.core.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.ReadCounter;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks, by counting table reads, that the work of a pass does not grow with the service. */
class ReconcileCostTest {
  @Test
  void updatePassesReadEquallyMuchInSmallAndLargeReplicatedService() {
    assertEquals(
        readsOfUpdate(ServiceSpecFixtures.replicated("web", 20), 4),
        readsOfUpdate(ServiceSpecFixtures.replicated("web", 400), 4));
  }

  /** Returns the reads of the updater and the scheduler in each step of the first four batches. */
  private static List<Long> readsOfUpdate(ServiceSpec spec, int nodes) {
    ClusterFixture cluster = new ClusterFixture();
    for (int i = 0; i < nodes; i++) {
      cluster.node("n" + i);
    }
    ServiceSpec paced = ServiceSpecFixtures.update(spec, update -> update.setParallelism(2));
    ServiceId id = cluster.running(paced);
    cluster.update(id, ServiceSpecFixtures.image(paced, "next"));
    List<Long> reads = new ArrayList<>();
    for (int step = 0; step < 12; step++) {
      for (Key key : List.of(new ServiceKey(id), new WaitingKey(id))) {
        reads.add(reads(cluster, key));
        cluster.carryOut(cluster.reconcileKey(key));
      }
      cluster.settle();
      cluster.simulateAgents();
    }
    assertFalse(cluster.snapshot().tasksOf(id).outdated().isEmpty());
    return reads;
  }

  private static long reads(ClusterFixture cluster, Key key) {
    return ReadCounter.count(
        cluster.snapshot(), counted -> Controllers.ALL.reconcile(counted, key, cluster.now()));
  }
}
