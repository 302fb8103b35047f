package dev.swarm.manager.raft;

import static dev.swarm.manager.raft.RaftTestCluster.bytes;
import static dev.swarm.manager.raft.RaftTestCluster.done;
import static dev.swarm.manager.raft.RaftTestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemoryLogTest {
  private static final Peer SELF = new Peer("one", "one:2377");

  private final RecordingStateMachine recordingStateMachine = new RecordingStateMachine();

  @Test
  @SuppressWarnings("try") // it is closed twice
  void directExecutorCommitsEntriesImmediately() {
    try (var log = new MemoryLog(SELF, Runnable::run)) {
      failure(log.propose(bytes("too early")));
      log.start(recordingStateMachine);
      assertEquals(List.of(new Leadership("one", 1, true)), recordingStateMachine.leaderships());
      done(log.propose(bytes("a")));
      done(log.propose(bytes("b")));
      assertEquals(List.of("a", "b"), recordingStateMachine.entries());
      assertEquals(List.of(SELF), log.peers());
      log.close();
      failure(log.propose(bytes("too late")));
      assertFalse(log.leadership().self());
    }
  }

  @Test
  void entryIsCommittedOnlyWhenTheExecutorRuns() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    try (var log = new MemoryLog(SELF, tasks::add)) {
      log.start(recordingStateMachine);
      CompletableFuture<Void> stage = log.propose(bytes("a")).toCompletableFuture();
      assertFalse(stage.isDone());
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
      assertTrue(stage.isDone());
      assertEquals(List.of("a"), recordingStateMachine.entries());
    }
  }

  @Test
  void inMemoryLogRejectsMembershipChangesAndLeadershipTransfer() {
    try (var log = new MemoryLog(SELF, Runnable::run)) {
      log.start(recordingStateMachine);
      failure(log.addPeer(new Peer("two", "two:2377")));
      failure(log.removePeer("one"));
      failure(log.transferLeadership(""));
    }
  }
}
