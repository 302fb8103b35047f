package dev.swarm.manager.raft;

import static dev.swarm.manager.raft.RaftTestCluster.done;
import static dev.swarm.manager.raft.RaftTestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests elections and restarts while the replicas have different voter lists. */
class VoterChangeTest {
  private final RaftTestCluster cluster;

  VoterChangeTest(@TempDir Path directory) {
    cluster = new RaftTestCluster(directory, UnaryOperator.identity());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void formerOnlyVoterThatRestartsWhileCopyingNeitherLeadsNorCanBeForced() throws IOException {
    Manager first = cluster.bootstrap("one");
    first.propose("alone");
    for (int i = 0; i < 3; i++) {
      first.propose("x".repeat(1_500_000));
    }
    Manager second = cluster.join("two");
    done(first.log().transferLeadership("two"));
    second.stateMachine().awaitLeading();
    done(second.log().removePeer("one"));
    cluster.stop("one");
    RatisLog.delete(cluster.home("one"));

    cluster.batchesLeft.set(1);
    Manager copying = cluster.start("one", Start.JOIN);
    var _ = second.log().addPeer(copying.peer());
    copying.stateMachine().awaitEntry("alone");
    cluster.stop("two");
    cluster.stop("one");

    IOException refusal =
        assertThrows(IOException.class, () -> cluster.start("one", Start.FORCE_NEW_CLUSTER));
    assertTrue(refusal.toString().contains("has not finished joining"), refusal.toString());
    Manager restarted = cluster.start("one", Start.RESTART);
    assertEquals(List.of(second.peer()), restarted.log().peers());
    await(() -> restarted.log().hasLostLeader() || restarted.stateMachine().leads());
    assertFalse(restarted.stateMachine().leads());

    cluster.batchesLeft.set(Integer.MAX_VALUE);
    cluster.start("two", Start.RESTART);
    done(cluster.leader().log().addPeer(restarted.peer()));
    await(() -> !restarted.log().isJoining());
  }

  @Test
  void replicaVotesForACandidateThatJoinedInItsAbsence() throws IOException {
    cluster.bootstrap("one");
    cluster.join("two");
    cluster.join("three");
    cluster.stop("three");
    cluster.join("four");
    done(cluster.leader().log().removePeer("two"));
    cluster.stop("two");
    cluster.leader().propose("acknowledged");
    cluster.stop("one");

    Manager returned = cluster.start("three", Start.RESTART);

    assertEquals("four", cluster.leader().peer().id());
    returned.stateMachine().awaitEntry("acknowledged");
  }

  @Test
  void secondManagerThatMissedItsAdmissionVotesAfterAColdStart() throws IOException {
    Manager first = cluster.bootstrap("one");
    cluster.batchesLeft.set(1);
    var _ = first.log().addPeer(cluster.start("two", Start.JOIN).peer());
    await(() -> first.log().peers().size() == 2);
    cluster.stop("two");
    // The leader steps down, and its next term ends the transition to two voters.
    long term = first.log().position().orElseThrow().term();
    await(() -> first.log().position().orElseThrow().term() > term);
    cluster.stop("one");

    cluster.batchesLeft.set(Integer.MAX_VALUE);
    Manager second = cluster.start("two", Start.RESTART);
    cluster.start("one", Start.RESTART);

    cluster.leader().propose("after");
    second.stateMachine().awaitEntry("after");
  }

  @Test
  void removalFailsIfARemainingVoterHasJustFailed() throws IOException {
    cluster.bootstrap("one");
    cluster.join("two");
    cluster.join("three");
    cluster.makeUnreachable("three");

    var _ = failure(cluster.leader().log().removePeer("two"));

    cluster.leader().propose("after");
    assertEquals(3, cluster.leader().log().peers().size());
  }

  @Test
  void leaderThatWasElectedDuringARemovalCanAddTheReplicaAgain() throws IOException {
    Manager first = cluster.bootstrap("one");
    Manager second = cluster.join("two");
    cluster.batchesLeft.set(0);
    var _ = first.log().removePeer("two");
    await(() -> first.log().peers().size() == 1);
    cluster.stop("one");
    Manager leader = cluster.start("one", Start.RESTART);
    leader.stateMachine().awaitLeading();
    cluster.stop("two");
    RatisLog.delete(cluster.home("two"));
    cluster.batchesLeft.set(Integer.MAX_VALUE);

    cluster.join("two");

    assertEquals(List.of(leader.peer(), second.peer()), leader.log().peers());
  }

  @Test
  void replicaKeepsTheVotersOfABatchThatReplacesItsUncommittedEntries() throws IOException {
    Manager first = cluster.bootstrap("one");
    cluster.join("two");
    cluster.join("three");
    cluster.stop("two");
    cluster.stop("three");
    var _ = failure(first.log().propose(RaftTestCluster.bytes("uncommitted")));
    cluster.stop("one");
    cluster.start("two", Start.RESTART);
    cluster.start("three", Start.RESTART);
    cluster.join("four");
    cluster.leader().propose("after");

    Manager returned = cluster.start("one", Start.RESTART);

    returned.stateMachine().awaitEntry("after");
    assertEquals(cluster.leader().log().peers(), returned.log().peers());
  }

  private void await(BooleanSupplier condition) {
    for (int tries = 0; !condition.getAsBoolean(); tries++) {
      assertTrue(tries < 1200, "the condition does not hold");
      RaftTestCluster.waitALittle(this);
    }
  }
}
