package dev.swarm.core.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Key;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanSummaryTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private String line(Key key) {
    return PlanSummary.of(
        key, clusterFixture.reconcileKey(key).commands(), clusterFixture.snapshot());
  }

  @Test
  void summaryListsActionsAndCauses() {
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 2);
    ServiceId id = clusterFixture.service(spec);
    assertEquals("service web: 2 created (required by the service)", line(new ServiceKey(id)));
    NodeId a = clusterFixture.node("a");
    clusterFixture.run();
    clusterFixture.availability(a, Availability.DRAIN);
    assertEquals(
        "slot 1 of service web: 1 marked for shutdown, 1 created (node drained: a)",
        line(new SlotKey(id, new Slot.Replica(1))));
    clusterFixture.availability(a, Availability.ACTIVE);
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 1));
    assertEquals("service web: 1 marked for shutdown (scaled down to 1)", line(new ServiceKey(id)));
  }

  @Test
  void attachmentsOfStandaloneContainersNameTheirNode() {
    Key key = new SlotKey(ServiceId.NONE, new Slot.OnNode(new NodeId("n1")));
    assertEquals("network attachments of node n1", key.describe(clusterFixture.snapshot()));
  }

  @Test
  void summaryWithManyCausesListsOnlyFour() {
    ServiceId id = clusterFixture.service(ServiceSpecFixtures.replicated("web", 1));
    List<Command> many =
        IntStream.range(0, 9)
            .<Command>mapToObj(code ->
                Command.callOff(new TaskId("t" + code), TaskState.SHUTDOWN, new Cause.Exited(code)))
            .toList();
    assertEquals(
        "service web: 1 marked for shutdown (exited with 0); 1 marked for shutdown (exited with 1);"
            + " 1 marked for shutdown (exited with 2); 1 marked for shutdown (exited with 3); 5"
            + " more causes",
        PlanSummary.of(new ServiceKey(id), many, clusterFixture.snapshot()));
  }
}
