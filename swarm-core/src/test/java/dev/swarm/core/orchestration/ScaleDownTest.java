package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleDownTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private List<String> slots(ServiceId id) {
    return clusterFixture.liveTasks(id).stream()
        .map(task -> task.slot().toString())
        .sorted()
        .toList();
  }

  @Test
  void scaleDownRemovesNonRunningTasksFirst() {
    clusterFixture.node("n");
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 4);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    for (Task task : clusterFixture.liveTasks(id)) {
      if (!task.slot().toString().equals("2")) {
        clusterFixture.report(task.id(), TaskState.RUNNING);
      }
    }
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 3));
    clusterFixture.settle();
    assertEquals(List.of("1", "3", "4"), slots(id));
  }

  @Test
  void scaleDownRemovesTasksFromMostLoadedNode() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    clusterFixture.availability(b, Availability.PAUSE);
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 3);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    clusterFixture.availability(b, Availability.ACTIVE);
    clusterFixture.availability(a, Availability.PAUSE);
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 4));
    clusterFixture.run();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 2));
    clusterFixture.run();
    assertEquals(
        List.of(a, b), clusterFixture.liveTasks(id).stream().map(Task::node).sorted().toList());
    assertEquals(List.of("1", "4"), slots(id));
  }

  @Test
  void scaleDownRemovesHighestSlotNumbersOnTie() {
    clusterFixture.node("a");
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 5);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 2));
    clusterFixture.run();
    assertEquals(List.of("1", "2"), slots(id));
  }

  @Test
  void scaleUpReusesFreedSlotNumbers() {
    clusterFixture.node("a");
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 5);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 1));
    clusterFixture.run();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 3));
    clusterFixture.run();
    assertEquals(List.of("1", "2", "3"), slots(id));
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 0));
    clusterFixture.run();
    assertEquals(List.of(), slots(id));
    assertEquals(List.of(), clusterFixture.tasks(id));
  }
}
