package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
  private final CatchUpTracker catchUpTracker = new CatchUpTracker();

  private boolean reached() {
    return catchUpTracker.reached().toCompletableFuture().isDone();
  }

  @Test
  void followerIsCaughtUpOnceItAppliesTheFirstReportedCommitIndex() {
    catchUpTracker.applied(2, 10);
    assertFalse(reached(), "nobody has said how far the log is");
    catchUpTracker.onLeaderMessage(2, 12);
    catchUpTracker.applied(2, 11);
    assertFalse(reached());
    catchUpTracker.onLeaderMessage(2, 100);
    catchUpTracker.applied(2, 12);
    assertTrue(reached(), "what came later is not waited for");
  }

  /** A new leader may not yet know that the previous term's last entries are committed. */
  @Test
  void followerIsNotCaughtUpUntilItAppliesAnEntryOfTheCurrentTerm() {
    catchUpTracker.applied(2, 10);
    catchUpTracker.onLeaderMessage(3, 10);
    assertFalse(reached());
    catchUpTracker.applied(2, 11);
    assertFalse(reached());
    catchUpTracker.applied(3, 12);
    assertTrue(reached());
  }

  @Test
  void upToDateFollowerIsCaughtUpAfterTheFirstMessage() {
    catchUpTracker.applied(3, 12);
    catchUpTracker.onLeaderMessage(3, 12);
    assertTrue(reached());
  }

  @Test
  void leaderCommitIndexIsTheHighestCommitIndexInTheAppendEntriesRequest() {
    var append =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderCommit(3)
            .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(9))
            .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(3));
    assertEquals(9, RaftService.committed(append.build()));
    assertEquals(3, RaftService.committed(append.clearCommitInfos().build()));
  }
}
