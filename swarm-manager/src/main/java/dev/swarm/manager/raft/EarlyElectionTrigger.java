package dev.swarm.manager.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a Raft election soon after the leader's heartbeats stop; Ratis alone can take two election
 * timeouts to notice. Like Ratis, this class holds a pre-vote and proceeds only if a majority has
 * lost the leader.
 *
 * <p>Followers stay connected to each other, so that an election does not wait for connections.
 */
final class EarlyElectionTrigger {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyElectionTrigger.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
  private static final Duration CONNECT_EVERY = Duration.ofSeconds(5);

  private final RaftServer server;
  private final RaftServer.Division division;
  private final RaftTransport transport;
  private final Duration leaderTimeout;
  private final ElectionSchedule schedule;
  private final AtomicInteger withdrawals = new AtomicInteger();

  // Accessed by one check at a time.
  private String leader = "";
  private long term;
  private Timestamp leadsSince = Timestamp.currentTime();
  private Timestamp askedAt = Timestamp.currentTime();
  private Timestamp connectedAt = Timestamp.currentTime();

  EarlyElectionTrigger(
      RaftServer server,
      RaftServer.Division division,
      RaftTransport transport,
      Duration timeoutMin) {
    this.server = server;
    this.division = division;
    this.transport = transport;
    schedule = new ElectionSchedule(timeoutMin);
    leaderTimeout = schedule.leaderTimeout();
  }

  /** Checks whether the leader's heartbeats have stopped, until {@code timer} shuts down. */
  void watch(ScheduledExecutorService timer) {
    long waitMillis = Math.max(CHECK_INTERVAL.toMillis(), leaderTimeout.toMillis() - checkLeader());
    try {
      var _ = timer.schedule(() -> watch(timer), waitMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ignored) {
      // The log is closed.
    }
  }

  /** Returns for how many milliseconds the leader has been silent, or 0 if there is none. */
  private long checkLeader() {
    try {
      DivisionInfo info = division.getInfo();
      RaftPeerId now = info.getLeaderId();
      if (!info.isFollower() || now == null || now.equals(server.getId())) {
        leader = "";
        return 0;
      }
      if (!now.toString().equals(leader) || term != info.getCurrentTerm()) {
        leader = now.toString();
        term = info.getCurrentTerm();
        leadsSince = Timestamp.currentTime();
        withdrawals.set(0);
      }
      if (connectedAt.elapsedTimeMs() >= CONNECT_EVERY.toMillis()) {
        connectedAt = Timestamp.currentTime();
        candidates(now).forEach(peer -> transport.connect(peer.toString()));
      }
      FollowerInfoProto followerInfo = info.getRoleInfoProto().getFollowerInfo();
      long millisSinceLastRpc = followerInfo.getLeaderInfo().getLastRpcElapsedTimeMs();
      boolean missed =
          followerInfo.getOutstandingOp() == 0 && millisSinceLastRpc >= leaderTimeout.toMillis();
      if (missed && askedAt.elapsedTimeMs() >= ElectionSchedule.TURN.toMillis()) {
        holdPreVote(now, millisSinceLastRpc);
      }
      return millisSinceLastRpc;
    } catch (RuntimeException e) {
      LOG.debug("cannot check whether the leader is unresponsive", e);
      return leaderTimeout.toMillis();
    }
  }

  private void holdPreVote(RaftPeerId lost, long millisSinceLastRpc) {
    List<RaftPeerId> candidates = candidates(lost);
    int turn = candidates.indexOf(server.getId());
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    Duration followedFor = Duration.ofMillis(leadsSince.elapsedTimeMs());
    boolean isDue =
        millisSinceLastRpc >= schedule.dueAfter(followedFor, turn, withdrawals.get()).toMillis();
    boolean changing = !division.getRaftConf().getPreviousPeers().isEmpty();
    if (turn < 0 || last == null || last.getTerm() != term || !isDue || changing) {
      return;
    }
    Timestamp asked = Timestamp.currentTime();
    askedAt = asked;
    int needed = (candidates.size() + 1) / 2;
    AtomicInteger agreed = new AtomicInteger();
    AtomicBoolean begun = new AtomicBoolean();
    for (RaftPeerId peer : candidates) {
      if (!peer.equals(server.getId())) {
        var _ =
            transport
                .vote(preVoteRequest(peer, last))
                .thenAccept(reply -> {
                  if (reply.getServerReply().getSuccess()
                      && agreed.incrementAndGet() >= needed
                      && begun.compareAndSet(false, true)) {
                    startElection(lost, last, asked);
                  }
                });
      }
    }
  }

  /**
   * Returns whether the election timer has not been reset since this follower's pre-vote. Granting
   * a pre-vote resets it, so two followers whose pre-votes cross cannot both become candidates.
   */
  private boolean receivedNothingSince(Timestamp asked) {
    long expectedMillis = leaderTimeout.toMillis() + asked.elapsedTimeMs();
    FollowerInfoProto followerInfo = division.getInfo().getRoleInfoProto().getFollowerInfo();
    return followerInfo.getLeaderInfo().getLastRpcElapsedTimeMs() >= expectedMillis;
  }

  /** Returns the followers in the order in which they may start an election. */
  private List<RaftPeerId> candidates(RaftPeerId leader) {
    return division.getRaftConf().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .filter(peer -> !peer.equals(leader))
        .sorted(Comparator.comparing(RaftPeerId::toString))
        .toList();
  }

  private RequestVoteRequestProto preVoteRequest(RaftPeerId peer, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(from(server.getId(), peer))
        .setCandidateTerm(term)
        .setCandidateLastEntry(last.toProto())
        .setPreVote(true)
        .build();
  }

  /** Starts an election by simulating a leadership transfer from the failed leader. */
  private void startElection(RaftPeerId lost, TermIndex last, Timestamp asked) {
    if (!receivedNothingSince(asked)) {
      withdrawals.incrementAndGet();
      return;
    }
    try {
      var _ =
          server.startLeaderElection(
              StartLeaderElectionRequestProto.newBuilder()
                  .setServerRequest(from(lost, server.getId()))
                  .setLeaderLastEntry(last.toProto())
                  .build());
    } catch (IOException e) {
      LOG.debug("cannot start a Raft leader election yet", e);
    }
  }

  private RaftRpcRequestProto from(RaftPeerId sender, RaftPeerId receiver) {
    ByteString group = division.getGroup().getGroupId().toByteString();
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(sender.toByteString())
        .setReplyId(receiver.toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group))
        .build();
  }
}
