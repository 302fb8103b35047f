package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.junit.jupiter.api.Test;

/** Tests the detection that a restarted replica has caught up with the leader. */
class CatchUpTest {
  private final CatchUp catchUp = new CatchUp();

  private boolean reached() {
    return catchUp.reached().toCompletableFuture().isDone();
  }

  @Test
  void followerIsCaughtUpAtTheFirstCommitIndexItReceived() {
    catchUp.applied(2, 10);
    assertFalse(reached(), "nobody has said how far the log is");
    catchUp.heard(2, 12);
    catchUp.applied(2, 11);
    assertFalse(reached());
    catchUp.heard(2, 100);
    catchUp.applied(2, 12);
    assertTrue(reached(), "what came later is not waited for");
  }

  /** A new leader may not yet know that the previous term's last entries are committed. */
  @Test
  void catchingUpRequiresAnEntryFromTheNewLeadersTerm() {
    catchUp.applied(2, 10);
    catchUp.heard(3, 10);
    assertFalse(reached());
    catchUp.applied(2, 11);
    assertFalse(reached());
    catchUp.applied(3, 12);
    assertTrue(reached());
  }

  @Test
  void upToDateFollowerIsCaughtUpAfterTheFirstMessage() {
    catchUp.applied(3, 12);
    catchUp.heard(3, 12);
    assertTrue(reached());
  }

  @Test
  void leaderCommitIndexIsNotCappedAtTheFollowersPosition() {
    var append =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderCommit(3)
            .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(9))
            .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(3));
    assertEquals(9, RaftService.committed(append.build()));
    assertEquals(3, RaftService.committed(append.clearCommitInfos().build()));
  }
}
