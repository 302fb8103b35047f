package dev.swarm.manager.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.core.store.Change;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class FeatureLevelUpgradeTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);

  private final FakeRaftLog log = new FakeRaftLog();
  private final FakeCluster cluster = new FakeCluster();
  private final FakeClockEventLoop time = new FakeClockEventLoop();
  private final Map<String, Integer> known = new HashMap<>(Map.of("b", 6, "c", 4));
  private final LevelKeeper keeper = new LevelKeeper(log, cluster, time, "a", 6, this::ask);

  FeatureLevelUpgradeTest() {
    cluster.listen(keeper);
    for (String id : new String[] {"a", "b", "c"}) {
      log.peers.add(new Peer(id, id + ":2377"));
    }
    put(0);
  }

  private void put(int max) {
    var object =
        docker.swarmkit.v1.Cluster.newBuilder()
            .setFeatureLevel(cluster.snapshot().cluster().map(Cluster::featureLevel).orElse(4))
            .setFeatureLevelMax(max);
    cluster.commit(new Change.PutCluster(new Cluster("c", Meta.NONE, object.build())));
  }

  private CompletionStage<Integer> ask(Peer peer) {
    return known.containsKey(peer.id())
        ? CompletableFuture.completedFuture(known.get(peer.id()))
        : CompletableFuture.failedFuture(new IllegalStateException("it does not answer"));
  }

  private int after(Duration length) {
    time.pass(length);
    return cluster.snapshot().featureLevel();
  }

  @Test
  void clusterEnablesNewFeaturesOnlyIfAllManagersSupportThem() {
    assertEquals(4, after(A_WHILE), "only a leader raises it");
    keeper.leading(true);
    assertEquals(4, after(A_WHILE));
    known.put("c", 5);
    assertEquals(5, after(A_WHILE));
    known.remove("c");
    assertEquals(5, after(A_WHILE));
    known.put("c", 7);
    assertEquals(6, after(A_WHILE));
    int asked = cluster.submitted;
    assertEquals(6, after(A_WHILE));
    assertEquals(asked, cluster.submitted, "there is nothing left to ask for");
  }

  @Test
  void clusterEnablesNoFeaturesAboveTheConfiguredCapUntilItIsRemoved() {
    put(5);
    known.put("c", 6);
    keeper.leading(true);
    assertEquals(5, after(A_WHILE));
    put(0);
    assertEquals(6, after(A_WHILE));
  }

  @Test
  void raftLogFormatIsNotUpgradedIfAnOlderManagerJoinsDuringTheVersionCheck() {
    known.put("c", 6);
    CompletableFuture<Integer> slow = new CompletableFuture<>();
    LevelKeeper patient =
        new LevelKeeper(
            log, cluster, time, "a", 6, peer -> peer.id().equals("b") ? slow : ask(peer));
    patient.leading(true);
    time.run();
    log.peers.add(new Peer("d", "d:2377"));
    slow.complete(6);
    known.put("d", 4);
    assertEquals(4, after(A_WHILE));
  }
}
