package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.codec.EntryCodec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftVoterRemovalVerifierTest {
  private static final NodeId NODE = new NodeId("n");
  private static final Peer PEER = new Peer("n", "10.0.0.2:2377");

  private final FakeRaftLog log = new FakeRaftLog();
  private final RaftVoterRemovalVerifier leftOut = new RaftVoterRemovalVerifier(log);

  @BeforeEach
  void lead() {
    log.leader("self", true);
    log.peers.add(new Peer("self", "10.0.0.1:2377"));
  }

  private CompletableFuture<Boolean> confirm() {
    return leftOut.confirm(NODE).toCompletableFuture();
  }

  private static void assertUnknown(CompletableFuture<Boolean> answer) {
    assertTrue(answer.isCompletedExceptionally());
  }

  @Test
  void checkOfCurrentVoterReturnsFalseAndProposesNoEntry() {
    log.peers.add(PEER);
    assertEquals(false, confirm().join());
    assertEquals(List.of(), log.asked);
  }

  /** The removal may be uncommitted, and the next leader could undo it. */
  @Test
  void removalIsConfirmedOnceALaterEntryIsCommitted() {
    var answer = confirm();
    assertFalse(answer.isDone());
    log.open("propose").complete(null);
    assertEquals(true, answer.join());
  }

  /** This manager may have been deposed, and the new leader may count the node as a voter. */
  @Test
  void removalCheckFailsWithoutAMajority() {
    var answer = confirm();
    log.open("propose").completeExceptionally(new IOException("the log did not answer in time"));
    assertUnknown(answer);
  }

  /** Another leader may have added the node between this manager's two terms. */
  @Test
  void removalCheckFailsIfTheTermChanges() {
    var answer = confirm();
    log.term(3);
    log.open("propose").complete(null);
    assertUnknown(answer);
  }

  @Test
  void nodeAddedDuringTheCheckIsReportedAsNotRemoved() {
    var answer = confirm();
    log.peers.add(PEER);
    log.open("propose").complete(null);
    assertEquals(false, answer.join());
  }

  @Test
  void noOpRaftEntryDecodesToSequenceNumberZeroAndNoChanges() {
    EntryCodec.Decoded entry = EntryCodec.decode(RaftVoterRemovalVerifier.NO_OP_ENTRY);
    assertEquals(0, entry.sequence()); // valid sequence numbers start at 1
    assertEquals(List.of(), entry.changes());
  }
}
