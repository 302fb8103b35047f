package dev.swarm.core.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.spec.ImagePrunePolicy;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskHealthRulesTest {
  private final ClusterFixture cluster = new ClusterFixture();

  @ParameterizedTest
  @CsvSource({"7, true, off, 1", "7, true, 85, 0", "7, false, off, 0", "6, true, off, 0"})
  void cleanUpIsSuggestedIfADiskIsLowAndItCanBeTurnedOn(
      int level, boolean low, String threshold, int suggestions) {
    cluster.cluster(level, 5);
    Cluster swarm = cluster.snapshot().cluster().orElseThrow();
    var object = swarm.object().toBuilder();
    ImagePrunePolicy.Setting.THRESHOLD.apply(
        threshold, object.getSpecBuilder().getAnnotationsBuilder());
    cluster.apply(new Change.PutCluster(swarm.withObject(object.build())));
    for (NodeId node : low ? List.of(cluster.node("a"), cluster.node("b")) : List.<NodeId>of()) {
      NodeDescription.Builder description = cluster.node(node).description().toBuilder();
      description
          .getEngineBuilder()
          .addPlugins(new NodeCondition(NodeCondition.Kind.LOW_DISK, "/").toPlugin());
      cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    }
    Snapshot state = cluster.snapshot();
    HealthFacts facts =
        HealthFacts.of(
            cluster.now(), state, List.of(), NodeHealth.of(state, Map.of()), List.of(), true);

    List<String> problems =
        HealthRules.diagnose(facts, state, Optional.empty()).report().problems();
    assertEquals(
        suggestions,
        problems.stream().filter(text -> text.contains("--image-prune-threshold")).count());
  }
}
