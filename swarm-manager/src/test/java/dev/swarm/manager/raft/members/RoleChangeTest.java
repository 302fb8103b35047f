package dev.swarm.manager.raft.members;

import static docker.swarmkit.v1.NodeRole.MANAGER;
import static docker.swarmkit.v1.NodeRole.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests promotion and demotion, and that every Raft voter always has the manager role. */
class RoleChangeTest {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final FakeRaftLog log = new FakeRaftLog();
  private final FakeCluster cluster = new FakeCluster();
  private final FakeClockEventLoop time = new FakeClockEventLoop();
  private int told;
  private final RoleKeeper keeper = new RoleKeeper(log, cluster, time, "self", () -> told++);

  RoleChangeTest() {
    cluster.listen(keeper);
    manager("self");
  }

  private void manager(String id) {
    cluster.put(id, MANAGER, MANAGER);
    log.peers.add(new Peer(id, id + ":2377"));
  }

  private void lead() {
    keeper.elected(true);
    time.run();
  }

  private void setDesiredRole(String id, docker.swarmkit.v1.NodeRole role) {
    cluster.setDesiredRole(id, role);
    time.run();
  }

  private void removed(String id) {
    log.peers.removeIf(peer -> peer.id().equals(id));
    log.open("remove " + id).complete(null);
    time.run();
  }

  private List<String> asked() {
    return log.asked.stream().map(FakeRaftLog.RecordedOperation::what).toList();
  }

  @Test
  void promotedWorkerGetsTheManagerRole() {
    lead();
    cluster.put("w", WORKER, WORKER);
    time.run();
    assertEquals(0, cluster.submitted);
    setDesiredRole("w", MANAGER);
    assertEquals(MANAGER, cluster.role("w"));
    // The node joins the Raft group by itself, once it has its certificate.
    assertEquals(List.of(), asked());
    assertEquals(1, cluster.submitted);
    assertTrue(time.isIdle());
  }

  @Test
  void demotedManagerLeavesRaftBeforeLosingItsRole() {
    lead();
    manager("m");
    setDesiredRole("m", WORKER);
    log.assertOpen("remove m");
    assertEquals(MANAGER, cluster.role("m"));
    assertEquals(0, told);
    removed("m");
    assertEquals(WORKER, cluster.role("m"));
    assertEquals(1, told);
    assertEquals(List.of("remove m"), asked());
  }

  @Test
  void managerThatNeverJoinedRaftIsDemotedImmediately() {
    lead();
    cluster.put("m", MANAGER, MANAGER);
    setDesiredRole("m", WORKER);
    assertEquals(WORKER, cluster.role("m"));
    assertEquals(List.of(), asked());
  }

  @Test
  void managerDemotedWhileJoiningRaftBecomesWorkerOnlyAfterLeavingRaft() {
    lead();
    cluster.put("m", MANAGER, MANAGER);
    CompletableFuture<Void> entered = keeper.enter(new Peer("m", "m:2377")).toCompletableFuture();
    time.run();
    setDesiredRole("m", WORKER);
    assertEquals(MANAGER, cluster.role("m"), "it may be a voter at any moment");
    log.peers.add(new Peer("m", "m:2377"));
    log.open("add m at m:2377").complete(null);
    time.run();
    assertTrue(entered.isDone() && !entered.isCompletedExceptionally());
    assertEquals(MANAGER, cluster.role("m"));
    removed("m");
    assertEquals(WORKER, cluster.role("m"));
    assertEquals(2, told);
  }

  @Test
  void demotedOrUnknownNodeCannotJoinRaft() {
    lead();
    cluster.put("leaving", MANAGER, WORKER);
    cluster.put("coming", WORKER, MANAGER);
    for (String id : List.of("leaving", "stranger")) {
      CompletableFuture<Void> refused = keeper.enter(new Peer(id, id + ":1")).toCompletableFuture();
      time.run();
      assertTrue(refused.isCompletedExceptionally(), id);
    }
    assertEquals(List.of(), asked());
  }

  @Test
  void followerRejectsJoinRequests() {
    cluster.put("m", MANAGER, MANAGER);
    CompletableFuture<Void> early = keeper.enter(new Peer("m", "m:1")).toCompletableFuture();
    time.run();
    assertTrue(early.isCompletedExceptionally());
    assertEquals(List.of(), asked());
  }

  @Test
  void voterWithWorkerRoleIsRemovedFromRaft() {
    cluster.put("w", WORKER, WORKER);
    log.peers.add(new Peer("w", "w:1"));
    lead();
    removed("w");
    assertEquals(List.of("remove w"), asked());
    assertEquals(WORKER, cluster.role("w"));
  }

  @Test
  void demotedLeaderTransfersLeadership() {
    lead();
    manager("m");
    setDesiredRole("self", WORKER);
    CompletableFuture<Void> handedOver = log.open("transfer to anyone");
    keeper.elected(false);
    handedOver.complete(null);
    time.pass(Duration.ofMinutes(1));
    assertEquals(MANAGER, cluster.role("self"));
    assertEquals(List.of("transfer to anyone"), asked());
  }

  @Test
  void failedLeadershipTransferIsRetried() {
    lead();
    setDesiredRole("self", WORKER);
    log.open("transfer to anyone").completeExceptionally(new IOException("nobody is fit"));
    time.run();
    assertEquals(1, asked().size());
    time.pass(RETRY);
    log.assertOpen("transfer to anyone");
    assertEquals(MANAGER, cluster.role("self"));
  }

  @Test
  void managerKeepsItsRoleUntilRaftRemovalSucceeds() {
    lead();
    manager("m");
    setDesiredRole("m", WORKER);
    for (int i = 0; i < 3; i++) {
      log.open("remove m").completeExceptionally(new CompletionException(new IOException("busy")));
      time.pass(RETRY.minusMillis(1));
      assertEquals(i + 1, asked().size());
      time.pass(Duration.ofMillis(1));
    }
    assertEquals(MANAGER, cluster.role("m"));
    assertEquals(0, told);
    removed("m");
    assertEquals(WORKER, cluster.role("m"));
  }

  /** Only the role change is retried, since the voter has already left. */
  @Test
  void failedRoleChangeIsRetried() {
    lead();
    manager("m");
    setDesiredRole("m", WORKER);
    cluster.broken = true;
    removed("m");
    assertEquals(MANAGER, cluster.role("m"));
    cluster.broken = false;
    time.pass(RETRY);
    assertEquals(WORKER, cluster.role("m"));
    assertEquals(List.of("remove m"), asked());

    cluster.broken = true;
    setDesiredRole("m", MANAGER);
    assertEquals(WORKER, cluster.role("m"));
    cluster.broken = false;
    time.pass(RETRY);
    assertEquals(MANAGER, cluster.role("m"));
  }

  @Test
  void followerChangesNoRoles() {
    manager("m");
    cluster.put("w", WORKER, MANAGER);
    setDesiredRole("m", WORKER);
    setDesiredRole("self", WORKER);
    keeper.elected(false);
    time.pass(Duration.ofMinutes(1));
    assertEquals(0, cluster.submitted);
    assertEquals(List.of(), asked());
  }

  @Test
  void newLeaderCompletesPendingRoleChanges() {
    manager("m");
    cluster.put("w", WORKER, MANAGER);
    setDesiredRole("m", WORKER);
    lead();
    removed("m");
    assertEquals(WORKER, cluster.role("m"));
    assertEquals(MANAGER, cluster.role("w"));
  }

  @Test
  void deposedLeaderStopsRetryingARemoval() {
    lead();
    manager("m");
    setDesiredRole("m", WORKER);
    keeper.elected(false);
    log.open("remove m").completeExceptionally(new IOException("not the leader"));
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("remove m"), asked());
    assertTrue(time.isIdle());

    lead();
    log.assertOpen("remove m");
  }

  @Test
  void scheduledRetryIsSkippedAfterLosingLeadership() {
    lead();
    cluster.broken = true;
    cluster.put("w", WORKER, MANAGER);
    time.run();
    assertEquals(1, cluster.submitted);
    keeper.elected(false);
    time.pass(Duration.ofMinutes(1));
    assertEquals(1, cluster.submitted);
  }

  @Test
  void membershipChangesRunOneAtATime() {
    lead();
    manager("a");
    manager("b");
    cluster.setDesiredRole("a", WORKER);
    cluster.setDesiredRole("b", WORKER);
    time.run();
    removed("a");
    removed("b");
    assertEquals(List.of("remove a", "remove b"), asked());
    assertEquals(WORKER, cluster.role("b"));
  }

  @Test
  void failedRoleChangeDoesNotBlockOtherNodes() {
    lead();
    manager("a");
    cluster.setDesiredRole("a", WORKER);
    cluster.put("z", WORKER, MANAGER);
    time.run();
    log.open("remove a").completeExceptionally(new IOException("unreachable"));
    time.run();
    assertEquals(MANAGER, cluster.role("z"));
  }

  @Test
  void revertedPromotionIsNotRetried() {
    lead();
    cluster.broken = true;
    cluster.put("w", WORKER, MANAGER);
    time.run();
    cluster.broken = false;
    setDesiredRole("w", WORKER);
    time.pass(RETRY);
    assertEquals(WORKER, cluster.role("w"));
    assertEquals(1, cluster.submitted);
  }

  @Test
  void roleChangeOfRemovedNodeIsNotRetried() {
    lead();
    cluster.broken = true;
    cluster.put("w", WORKER, MANAGER);
    time.run();
    cluster.broken = false;
    cluster.commit(new Change.RemoveNode(new NodeId("w")));
    time.pass(Duration.ofMinutes(1));
    assertEquals(1, cluster.submitted);
    assertTrue(time.isIdle());
  }

  @Property(tries = 100)
  void everyNodeEventuallyGetsItsDesiredRole(@ForAll long seed) {
    new RoleChangeTest().fulfilsEveryWish(new Random(seed));
  }

  private void fulfilsEveryWish(Random random) {
    List<String> ids = new ArrayList<>();
    lead();
    for (int i = 0; i < 4; i++) {
      ids.add("n" + i);
      if (random.nextBoolean()) {
        manager("n" + i);
      } else {
        cluster.put("n" + i, WORKER, WORKER);
      }
    }
    for (int step = 0; step < 60; step++) {
      String id = ids.get(random.nextInt(ids.size()));
      switch (random.nextInt(6)) {
        case 0 -> cluster.setDesiredRole(id, random.nextBoolean() ? MANAGER : WORKER);
        case 1 -> cluster.broken = random.nextBoolean();
        case 2 -> keeper.elected(random.nextBoolean());
        case 3 -> answer(random.nextBoolean());
        case 4 -> time.pass(RETRY);
        default -> time.run();
      }
      assertVotersAreManagers();
    }
    cluster.broken = false;
    lead();
    for (int i = 0; i < 20; i++) {
      answer(true);
      time.pass(RETRY);
      assertVotersAreManagers();
    }
    ids.forEach(id -> assertEquals(cluster.get(id).spec().getDesiredRole(), cluster.role(id)));
    assertTrue(time.isIdle());
  }

  private void answer(boolean well) {
    for (FakeRaftLog.RecordedOperation one : List.copyOf(log.asked)) {
      if (!one.answer().isDone()) {
        if (well) {
          log.peers.removeIf(peer -> one.what().equals("remove " + peer.id()));
          one.answer().complete(null);
        } else {
          one.answer().completeExceptionally(new IOException("not now"));
        }
      }
    }
  }

  private void assertVotersAreManagers() {
    log.peers.forEach(peer -> assertEquals(MANAGER, cluster.role(peer.id()), peer.id()));
  }

  private void joining(String id) {
    Certificate issued = Certificate.newBuilder().setRole(MANAGER).build();
    cluster.commit(
        new Change.PutNode(FakeCluster.node(id, MANAGER, MANAGER).withCertificate(issued)));
    time.run();
  }

  private List<String> nodeIds() {
    return cluster.snapshot().nodes().stream().map(Node::idText).sorted().toList();
  }

  @Test
  void managerThatDiedWhileJoiningIsRemovedUnlessItVotesOrHasRegistered() {
    joining("before-election");
    lead();
    List.of("dead", "registered", "voter").forEach(this::joining);
    NodeDescription host = NodeDescription.newBuilder().setHostname("host").build();
    cluster.commit(new Change.PutNode(cluster.get("registered").withDescription(host)));
    log.peers.add(new Peer("voter", "voter:2377"));

    time.pass(RoleKeeper.JOIN_ABANDONED_AFTER.minusSeconds(1));
    assertEquals(5, nodeIds().size());
    time.pass(RETRY);

    assertEquals(List.of("registered", "self", "voter"), nodeIds());
    assertTrue(time.isIdle());
  }

  @Test
  void managerThatStillTriesToJoinIsKept() {
    lead();
    joining("slow");
    var _ = keeper.enter(new Peer("slow", "slow:1"));
    time.pass(RoleKeeper.JOIN_ABANDONED_AFTER.multipliedBy(2));

    log.open("add slow at slow:1").completeExceptionally(new IOException("too slow"));
    time.pass(RoleKeeper.JOIN_ABANDONED_AFTER.minusSeconds(1));

    assertEquals(List.of("self", "slow"), nodeIds());
  }

  @Test
  void nodeThatIsRemovedWhileItJoinsDoesNotStayAVoter() {
    lead();
    joining("m");
    var _ = keeper.enter(new Peer("m", "m:1"));
    time.run();
    cluster.commit(new Change.RemoveNode(new NodeId("m")));

    log.peers.add(new Peer("m", "m:1"));
    log.open("add m at m:1").complete(null);
    time.run();

    log.assertOpen("remove m");
  }
}
