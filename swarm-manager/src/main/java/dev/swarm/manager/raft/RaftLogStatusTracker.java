package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** Tracks a Raft log's status: the current leader, and whether the log has failed or stopped. */
final class RaftLogStatusTracker implements RatisStateMachineAdapter.Listener {
  static final Leadership NO_LEADER = new Leadership("", 0, false);

  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile Leadership announced = NO_LEADER;
  private volatile boolean expected;
  private final LeadershipConfirmations confirmations;
  private final JoinMark join;

  RaftLogStatusTracker(LeadershipConfirmations confirmations, JoinMark join) {
    this.confirmations = confirmations;
    this.join = join;
  }

  JoinMark join() {
    return join;
  }

  CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** Completes when the log stops; exceptionally if it failed. */
  CompletableFuture<Void> end() {
    return ended;
  }

  /** Returns the leader and term that were last reported to the state machine. */
  Leadership announced() {
    return announced;
  }

  /**
   * Records that the log is being closed or this manager was removed, so the coming stop is no
   * failure.
   */
  void expectEnd() {
    expected = true;
  }

  @Override
  public void failed(Throwable cause) {
    announce(NO_LEADER);
    failure.complete(cause);
  }

  @Override
  public boolean stopped() {
    return failure.isDone();
  }

  @Override
  public void ended(boolean votes) {
    announce(NO_LEADER);
    if (votes && !expected) {
      failed(
          new IOException(
              "the Raft library stopped unexpectedly; see the daemon log for the cause"));
    }
    if (failure.isDone()) {
      ended.completeExceptionally(failure.join());
    } else {
      ended.complete(null);
    }
  }

  @Override
  public void leads(Leadership leadership) {
    announce(failure.isDone() ? NO_LEADER : leadership);
  }

  @Override
  public void votersSaved(long index, RaftConfigurationProto voters) {
    if (stopped()) {
      return; // the save may have failed
    }
    confirmations.completeConfirmed();
    try {
      join.votersSaved(index, voters);
    } catch (IOException e) {
      failed(e);
    }
  }

  private void announce(Leadership leadership) {
    confirmations.leadershipChanged(leadership);
    announced = leadership;
  }
}
