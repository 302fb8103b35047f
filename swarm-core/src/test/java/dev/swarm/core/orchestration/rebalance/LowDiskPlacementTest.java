package dev.swarm.core.orchestration.rebalance;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node whose engine is low on disk space is the last choice of the scheduler. */
class LowDiskPlacementTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final MoveFixture moves = new MoveFixture(cluster);
  private final NodeId low = cluster.node("low");

  private void fillDisk() {
    NodeDescription.Builder description = cluster.node(low).description().toBuilder();
    description
        .getEngineBuilder()
        .addPlugins(new NodeCondition(NodeCondition.Kind.LOW_DISK, "/").toPlugin());
    cluster.apply(new Change.PutNode(cluster.node(low).withDescription(description.build())));
  }

  @Test
  void neitherSpreadingNorRebalancingChoosesTheNode() {
    fillDisk();
    cluster.label(cluster.node("other"), "zone", "b");
    ServiceId plain = cluster.running(replicated("plain", 3));
    ServiceId zoned =
        cluster.running(
            with(
                replicated("zoned", 2),
                spec ->
                    spec.getTaskBuilder()
                        .getPlacementBuilder()
                        .addPreferencesBuilder()
                        .getSpreadBuilder()
                        .setSpreadDescriptor("node.labels.zone")));
    assertEquals(Map.of("other", 3), moves.counts(plain));
    assertEquals(Map.of("other", 2), moves.counts(zoned));
    assertEquals(0, cluster.accept(moves.request(true)).getMovesCount());
  }

  @Test
  void nodeGetsTheTasksThatFitNowhereElse() {
    fillDisk();
    cluster.node("other");
    ServiceId pinned = cluster.running(constraint(replicated("pinned", 1), "node.hostname==low"));
    ServiceId limited =
        cluster.running(
            with(
                replicated("limited", 3),
                spec -> spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(2)));
    assertEquals(Map.of("low", 1), moves.counts(pinned));
    assertEquals(Map.of("low", 1, "other", 2), moves.counts(limited));
  }

  @Test
  void taskReturnsToItsVolume() {
    ServiceId db = cluster.running(volume(replicated("db", 1), "data"));
    fillDisk();
    cluster.node("other");
    crash(db);
    assertEquals(Map.of("low", 1), moves.counts(db));
  }

  @Test
  void nodeIsPreferredToOneOnWhichTheServiceKeepsFailing() {
    fillDisk();
    cluster.node("other");
    ServiceId web = cluster.running(replicated("web", 1));
    for (int i = 0; i < 10 && moves.count(web, low) == 0; i++) {
      crash(web);
    }
    assertEquals(Map.of("low", 1), moves.counts(web));
  }

  private void crash(ServiceId service) {
    cluster.report(cluster.only(cluster.liveTasks(service)).id(), TaskState.FAILED);
    cluster.settle();
    for (int i = 0; i < 100 && moves.count(service, NodeId.NONE) > 0; i++) {
      cluster.advanceTime(Duration.ofSeconds(5));
      cluster.run();
    }
  }
}
