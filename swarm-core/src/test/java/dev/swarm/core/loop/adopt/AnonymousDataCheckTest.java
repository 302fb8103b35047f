package dev.swarm.core.loop.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AnonymousDataCheckTest {
  private static final String VOLUME = "a".repeat(64);

  private final ServiceSpec.Builder db = ServiceSpec.newBuilder();
  private Map<String, String> labels = Map.of();
  private AnonymousData data = written("/data", true);

  AnonymousDataCheckTest() {
    db.getAnnotationsBuilder().setName("db");
    db.getReplicatedBuilder().setReplicas(1);
    db.getTaskBuilder().getContainerBuilder().setImage("db");
  }

  private static AnonymousData written(String target, boolean running) {
    return new AnonymousData("db", "c1", "sha256:i1", running, VOLUME, target);
  }

  private ClusterFacts facts() {
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
    node.getSpecBuilder().getAnnotationsBuilder().putAllLabels(labels);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getManagerStatusBuilder().setReachability(Reachability.REACHABLE);
    Host host =
        new Host("n1", Engine.MANAGER, "28", Phase.NONE, false, false, Set.of(), List.of(data));
    return new ClusterFacts(
        Map.of("n1", host),
        List.of(node.build()),
        List.of(Service.newBuilder().setId("db").setSpec(db).build()),
        Map.of(),
        Set.of());
  }

  private ClusterRecord record() {
    return ClusterSurvey.begin(facts(), "n1", Optional.empty(), false);
  }

  private List<String> losses() {
    return ClusterSurvey.dataLosses(record(), facts());
  }

  @Test
  void singleReplicasDataStopsTheAdoptionUntilItsServiceOptsOut() {
    assertLinesMatch(List.of("service db: .* at /data.*source=" + VOLUME + ".*"), losses());
    labels = ((ClusterStep.Label) ClusterPlanner.next(record(), facts())).labels();
    assertInstanceOf(ClusterStep.Stop.class, ClusterPlanner.next(record(), facts()));

    db.getAnnotationsBuilder().putLabels(AnonymousVolumePolicy.LABEL, "false");
    assertEquals(List.of(), losses());
    assertInstanceOf(ClusterStep.OnHost.class, ClusterPlanner.next(record(), facts()));
  }

  @Test
  void volumesThatNoLaterTaskWouldKeepAreNoData() {
    data = written("/tmp/cache", true);
    assertEquals(List.of(), losses());
    data = written("/data", false);
    assertEquals(List.of(), losses());
    data = written("/data", true);
    db.getReplicatedBuilder().setReplicas(2);
    assertEquals(List.of(), losses());
  }

  @Test
  void volumeThatIsMountedByItsNameMustLoseItsFirstContainer() {
    data = written("/data", false);
    db.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource(VOLUME)
        .setTarget("/data");
    assertLinesMatch(List.of(".*'docker rm c1'.*"), losses());
  }
}
