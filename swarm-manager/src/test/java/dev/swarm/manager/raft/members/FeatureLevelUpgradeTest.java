package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class FeatureLevelUpgradeTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);

  private final FakeRaftLog log = new FakeRaftLog();
  private final FakeCluster cluster = new FakeCluster();
  private final FakeClockEventLoop time = new FakeClockEventLoop();
  private final Map<String, CompletableFuture<Integer>> answers = new HashMap<>();
  private final LevelKeeper keeper = new LevelKeeper(log, cluster, time, "a", 13, this::ask);

  FeatureLevelUpgradeTest() {
    cluster.listen(keeper);
    for (String id : new String[] {"a", "b", "c"}) {
      log.peers.add(new Peer(id, id + ":2377"));
      cluster.put(id, NodeRole.MANAGER, NodeRole.MANAGER);
    }
  }

  private void put(int level, int max) {
    var object =
        docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(level).setFeatureLevelMax(max);
    cluster.commit(new Change.PutCluster(new Cluster("c", Meta.NONE, object.build())));
  }

  private void supports(String id, int level) {
    answers.put(id, CompletableFuture.completedFuture(level));
  }

  private CompletionStage<Integer> ask(Peer peer) {
    return answers.getOrDefault(
        peer.id(), CompletableFuture.failedFuture(new IllegalStateException("it does not answer")));
  }

  private int after(Duration length) {
    time.pass(length);
    return cluster.snapshot().featureLevel();
  }

  private List<String> raftOperations() {
    return log.asked.stream().map(FakeRaftLog.RecordedOperation::what).distinct().toList();
  }

  @Test
  void clusterEnablesNewFeaturesOnlyIfAllManagersSupportThem() {
    put(11, 0);
    supports("b", 13);
    supports("c", 12);
    assertEquals(11, after(A_WHILE), "only a leader raises it");
    supports("c", 11);
    keeper.elected(true);
    assertEquals(11, after(A_WHILE));

    supports("c", 12);
    assertEquals(12, after(A_WHILE));
    answers.remove("c");
    assertEquals(12, after(A_WHILE));
    supports("c", 14);
    assertEquals(13, after(A_WHILE));

    int asked = cluster.submitted;
    assertEquals(13, after(A_WHILE));
    assertEquals(asked, cluster.submitted, "there is nothing left to ask for");
    assertEquals(List.of(), raftOperations());
  }

  @Test
  void clusterEnablesNoFeaturesAboveTheConfiguredCapUntilItIsRemoved() {
    put(11, 12);
    supports("b", 13);
    supports("c", 13);
    keeper.elected(true);
    assertEquals(12, after(A_WHILE));

    put(12, 0);
    assertEquals(13, after(A_WHILE));
  }

  @Test
  void raftLogFormatIsNotUpgradedIfAnOlderManagerJoinsDuringTheVersionCheck() {
    put(11, 0);
    CompletableFuture<Integer> slow = new CompletableFuture<>();
    answers.put("b", slow);
    supports("c", 13);
    keeper.elected(true);
    time.run();

    log.peers.add(new Peer("d", "d:2377"));
    slow.complete(13);
    supports("d", 11);

    assertEquals(11, after(A_WHILE));
  }

  @Test
  void majorityRaisesAnOlderSwarmToTheMinimumWithoutWaitingForTheRest() {
    put(9, 0);
    supports("b", 13);
    answers.put("c", new CompletableFuture<>());
    keeper.elected(true);

    assertEquals(11, after(Duration.ZERO));
    assertEquals(11, after(A_WHILE));
  }

  @Test
  void olderMinorityStaysBehindAtTheMinimumAndIsNotMadeLeader() {
    put(9, 0);
    supports("b", 9);
    supports("c", 11);
    keeper.elected(true);

    assertEquals(11, after(A_WHILE));
    assertEquals(List.of(), raftOperations());
  }

  @Test
  void olderSwarmContinuesBeyondTheMinimumOnlyWithoutAPin() {
    put(9, 9);
    supports("b", 13);
    supports("c", 13);
    keeper.elected(true);
    assertEquals(11, after(A_WHILE));

    put(9, 0);
    assertEquals(13, after(Duration.ZERO));
  }

  @Test
  void leaderWithoutAMajorityYieldsToTheNewestOlderManager() {
    put(9, 0);
    supports("b", 9);
    supports("c", 10);
    keeper.elected(true);

    assertEquals(9, after(Duration.ZERO));
    log.assertOpen("transfer to c");
    assertEquals(0, cluster.submitted);
  }

  @Test
  void unresponsiveVoterDelaysTheTransferBriefly() {
    put(9, 0);
    supports("b", 9);
    answers.put("c", new CompletableFuture<>());
    keeper.elected(true);

    time.pass(Duration.ofMillis(900));
    assertEquals(List.of(), raftOperations());
    time.pass(Duration.ofMillis(200));
    log.assertOpen("transfer to b");
  }

  @Test
  void leaderKeepsLeadershipFromADemotedManagerAndRisesOnceThatHasLeft() {
    put(9, 0);
    log.peers.removeLast();
    supports("b", 9);
    cluster.setDesiredRole("b", NodeRole.WORKER);
    keeper.elected(true);
    assertEquals(9, after(A_WHILE));
    assertEquals(List.of(), raftOperations());

    log.peers.removeLast();
    assertEquals(13, after(Duration.ofSeconds(2)));
  }

  @Test
  void formerLeaderIgnoresLateAnswers() {
    put(9, 0);
    CompletableFuture<Integer> slow = new CompletableFuture<>();
    answers.put("b", slow);
    keeper.elected(true);
    time.run();

    keeper.elected(false);
    slow.complete(13);

    assertEquals(9, after(A_WHILE));
  }
}
