package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.report.health.LogPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;

/** Remembers the leader and the candidates that have recently called this replica. Thread-safe. */
final class PeerSightings {
  /** Several election timeouts, in each of which a running candidate calls again. */
  private static final long CANDIDATE_MILLIS_MAX = 10_000;

  private record Candidacy(LogPosition position, Timestamp at) {}

  private final Map<String, Candidacy> candidates = new ConcurrentHashMap<>();
  private volatile Timestamp leaderCalledAt = Timestamp.currentTime();
  private volatile Consumer<Peer> listener = candidate -> {};

  void onCandidate(Consumer<Peer> listener) {
    this.listener = listener;
  }

  void leaderCalled() {
    leaderCalledAt = Timestamp.currentTime();
  }

  /** Counts from this replica's creation until a leader calls. */
  Duration sinceLeaderCalled() {
    return Duration.ofMillis(leaderCalledAt.elapsedTimeMs());
  }

  /** {@code address} is empty if the candidate's release does not send it. */
  void candidateCalled(RequestVoteRequestProto request, String address) {
    Peer candidate = new Peer(request.getServerRequest().getRequestorId().toStringUtf8(), address);
    if (!address.isEmpty()) {
      var _ = HostPort.exact(address);
      listener.accept(candidate);
    }
    TermIndex last = TermIndex.valueOf(request.getCandidateLastEntry());
    forgetOldCandidates();
    candidates.put(
        candidate.id(),
        new Candidacy(
            new LogPosition(candidate.id(), address, last.getTerm(), last.getIndex()),
            Timestamp.currentTime()));
  }

  List<LogPosition> candidates() {
    forgetOldCandidates();
    return candidates.values().stream().map(Candidacy::position).toList();
  }

  private void forgetOldCandidates() {
    candidates
        .values()
        .removeIf(candidacy -> candidacy.at().elapsedTimeMs() > CANDIDATE_MILLIS_MAX);
  }
}
