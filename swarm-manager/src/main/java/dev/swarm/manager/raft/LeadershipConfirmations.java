package dev.swarm.manager.raft;

import dev.swarm.core.port.ReplicatedLog.Leadership;
import dev.swarm.core.port.ReplicatedLog.NotLeaderException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Confirms for a read that this manager still leads: a majority must answer heartbeats that were
 * sent after the read began. Ratis does that only once for each commit index. Thread-safe.
 */
final class LeadershipConfirmations {
  private record Read(long round, RaftConfiguration voters, CompletableFuture<Void> confirmed) {}

  private final String self;
  private final Set<LogAppender> replicators = ConcurrentHashMap.newKeySet();

  // Guarded by this:
  private final List<Read> waiting = new ArrayList<>();
  private final Map<String, Long> answeredRounds = new HashMap<>();
  private Leadership leadership = RaftLogStatusTracker.NO_LEADER;
  private long round;

  LeadershipConfirmations(String self) {
    this.self = self;
  }

  void add(LogAppender replicator) {
    replicators.add(replicator);
  }

  void remove(LogAppender replicator) {
    replicators.remove(replicator);
  }

  /** Fails with {@link NotLeaderException} when the leadership ends. Has no timeout. */
  CompletableFuture<Void> confirm(RaftConfiguration voters) {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    synchronized (this) {
      if (!leadership.self()) {
        return CompletableFuture.failedFuture(new NotLeaderException(leadership.leaderId()));
      }
      Read read = new Read(++round, voters, confirmed);
      if (isConfirmed(read)) {
        return CompletableFuture.completedFuture(null);
      }
      waiting.add(read);
    }
    replicators.forEach(LogAppender::triggerHeartbeat);
    return confirmed;
  }

  /** Returns the round that a heartbeat confirms, if it is sent after this call. */
  synchronized long round() {
    return round;
  }

  /** Records that a follower was still in {@code term} when it answered a round's heartbeat. */
  void answered(String follower, long term, long heartbeatRound) {
    List<Read> confirmed;
    synchronized (this) {
      if (waiting.isEmpty() || term != leadership.term()) {
        return;
      }
      answeredRounds.merge(follower, heartbeatRound, Math::max);
      confirmed = waiting.stream().takeWhile(this::isConfirmed).toList();
      waiting.subList(0, confirmed.size()).clear();
    }
    confirmed.forEach(read -> read.confirmed().complete(null));
  }

  private boolean isConfirmed(Read read) {
    Collection<RaftPeer> previous = read.voters().getPreviousPeers();
    return hasMajority(read.voters().getCurrentPeers(), read.round())
        && (previous.isEmpty() || hasMajority(previous, read.round()));
  }

  private boolean hasMajority(Collection<RaftPeer> voters, long needed) {
    return voters.stream()
            .map(voter -> voter.getId().toString())
            .filter(id -> id.equals(self) || answeredRounds.getOrDefault(id, 0L) >= needed)
            .count()
        > voters.size() / 2;
  }

  void leadershipChanged(Leadership now) {
    List<Read> failed;
    synchronized (this) {
      if (now.equals(leadership)) {
        return;
      }
      leadership = now;
      failed = List.copyOf(waiting);
      waiting.clear();
      answeredRounds.clear();
    }
    failed.forEach(
        read -> read.confirmed().completeExceptionally(new NotLeaderException(now.leaderId())));
  }
}
