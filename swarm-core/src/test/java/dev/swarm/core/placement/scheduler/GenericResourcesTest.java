package dev.swarm.core.placement.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class GenericResourcesTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private NodeId node(String name, int disks, String... processors) {
    NodeId id = clusterFixture.node(name);
    NodeDescription.Builder description = clusterFixture.node(id).description().toBuilder();
    Resources.Builder resources = description.getResourcesBuilder();
    resources.addGenericBuilder().getDiscreteResourceSpecBuilder().setKind("ssd").setValue(disks);
    for (String processor : processors) {
      resources
          .addGenericBuilder()
          .getNamedResourceSpecBuilder()
          .setKind("gpu")
          .setValue(processor);
    }
    clusterFixture.apply(
        new Change.PutNode(clusterFixture.node(id).withDescription(description.build())));
    return id;
  }

  private static ServiceSpec reserving(ServiceSpec spec, int processors, int disks) {
    ServiceSpec.Builder next = spec.toBuilder();
    Resources.Builder reserved =
        next.getTaskBuilder().getResourcesBuilder().getReservationsBuilder();
    if (processors > 0) {
      reserved
          .addGenericBuilder()
          .getDiscreteResourceSpecBuilder()
          .setKind("gpu")
          .setValue(processors);
    }
    if (disks > 0) {
      reserved.addGenericBuilder().getDiscreteResourceSpecBuilder().setKind("ssd").setValue(disks);
    }
    return next.build();
  }

  private List<Task> placed(ServiceId service) {
    return clusterFixture.liveTasks(service).stream()
        .filter(task -> !task.node().isNone())
        .toList();
  }

  @Test
  void namedResourceIsAssignedToOnlyOneTask() {
    node("a", 0, "g1", "g2", "g3");
    ServiceId id =
        clusterFixture.service(reserving(ServiceSpecFixtures.replicated("train", 5), 1, 0));
    clusterFixture.settle();
    List<Claim> held = new ArrayList<>();
    placed(id).forEach(task -> held.addAll(task.claims()));
    assertEquals(3, held.size());
    assertEquals(3, new HashSet<>(held).size(), held.toString());
    Task waiting =
        clusterFixture.liveTasks(id).stream()
            .filter(task -> task.node().isNone())
            .findFirst()
            .orElseThrow();
    assertEquals("no suitable node (insufficient resources on 1 node)", waiting.status().err());
  }

  @Test
  void discreteResourceCountLimitsTasksPerNode() {
    node("a", 5);
    node("b", 3);
    ServiceId id = clusterFixture.service(reserving(ServiceSpecFixtures.replicated("db", 4), 0, 2));
    clusterFixture.settle();
    assertEquals(3, placed(id).size());
    assertTrue(
        placed(id).stream()
            .allMatch(task -> task.claims().equals(List.of(new Claim("ssd", "", 2)))));
  }

  @Test
  void endedTaskReleasesItsGenericResources() {
    node("a", 0, "g1");
    ServiceId first =
        clusterFixture.service(reserving(ServiceSpecFixtures.replicated("first", 1), 1, 0));
    clusterFixture.settle();
    Task holder = clusterFixture.only(clusterFixture.liveTasks(first));
    ServiceId second =
        clusterFixture.service(reserving(ServiceSpecFixtures.replicated("second", 1), 1, 0));
    clusterFixture.settle();
    assertEquals(0, placed(second).size());
    clusterFixture.update(
        first,
        ServiceSpecFixtures.image(
            reserving(ServiceSpecFixtures.replicated("first", 0), 1, 0), "x"));
    clusterFixture.settle();
    clusterFixture.report(holder.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(List.of(new Claim("gpu", "g1", 1)), clusterFixture.only(placed(second)).claims());
  }

  @Test
  void globalTaskIsAssignedOnlyOnNodesWithTheResource() {
    node("a", 0, "g1", "g2");
    node("b", 1);
    ServiceId id = clusterFixture.service(reserving(ServiceSpecFixtures.global("watch"), 2, 0));
    clusterFixture.settle();
    List<Task> running =
        clusterFixture.liveTasks(id).stream()
            .filter(task -> task.state() == TaskState.ASSIGNED)
            .toList();
    assertEquals(
        List.of(new Claim("gpu", "g1", 1), new Claim("gpu", "g2", 1)),
        clusterFixture.only(running).claims());
  }
}
