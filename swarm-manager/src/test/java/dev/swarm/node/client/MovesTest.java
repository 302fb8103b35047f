package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.MovePlan;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MovesTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final SwarmClient client = cluster.client();

  private List<Task> start(ServiceBuilder service) {
    ServiceSpec.Builder spec = service.build().toBuilder();
    spec.getUpdateBuilder().setParallelism(1).setMonitor(Durations.toWire(Duration.ofMillis(10)));
    return client.services().create(spec.build()).awaitRunning(TIMEOUT);
  }

  private List<Task> running(String service) {
    return client.services().rollout(service).awaitRunning(TIMEOUT);
  }

  @Test
  void rebalanceMovesReplicasToANewNodeOnce() {
    cluster.addNode("one");
    start(Specs.container("web", "app").replicas(4));
    String two = cluster.addNode("two").id();
    MovePlan preview = client.moves().planRebalance();
    MovePlan plan = client.moves().rebalance("web");
    client.moves().await(plan, TIMEOUT);
    assertEquals(preview.getMovesList(), plan.getMovesList());
    assertEquals(2, running("web").stream().filter(task -> task.getNodeId().equals(two)).count());
    assertEquals(0, client.moves().rebalance().getMovesCount());
  }

  @Test
  void systemServiceSurvivesADrainRestartsThereAndNeedsForcedRemoval() {
    cluster.addNode("one");
    String two = cluster.addNode("two").id();
    List<Task> before = start(Specs.container("logs", "app").system());
    Service service = client.services().get("logs");
    client.nodes().setAvailability("two", Availability.DRAIN);
    client.nodes().awaitDrained("two", TIMEOUT);
    List<String> ids = before.stream().map(Task::getId).toList();
    assertEquals(ids, running("logs").stream().map(Task::getId).toList());

    client.moves().await(client.moves().restart("logs", "two"), TIMEOUT);
    assertEquals(
        List.of(two),
        running("logs").stream()
            .filter(task -> !ids.contains(task.getId()))
            .map(Task::getNodeId)
            .toList());
    assertEquals(service, client.services().get("logs"));

    assertThrows(InvalidRequestException.class, () -> client.services().remove("logs"));
    client.services().forceRemove("logs");
    assertTrue(client.services().list().isEmpty());
  }
}
