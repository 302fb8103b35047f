package dev.swarm.manager.raft;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;

/**
 * Breaks the tie when two managers ask each other for a pre-vote, as is common on a slow link.
 * Otherwise both become candidates and split the vote. Thread-safe.
 */
final class CrossingPreVotes {
  /** An older request may be lost, and must not keep this manager from supporting another. */
  private static final long AGE_MILLIS_MAX = 1000;

  private record Sent(TermIndex last, Timestamp at) {}

  private final Map<String, Sent> unanswered = new ConcurrentHashMap<>();

  /** Call before a request is sent. Run the result when the request has ended. */
  Runnable sending(RequestVoteRequestProto request) {
    String peer = request.getServerRequest().getReplyId().toStringUtf8();
    Sent sent =
        new Sent(TermIndex.valueOf(request.getCandidateLastEntry()), Timestamp.currentTime());
    unanswered.put(peer, sent);
    return () -> unanswered.remove(peer, sent);
  }

  /**
   * Rejects a pre-vote that crosses this manager's request, if the logs are equal and this
   * manager's ID is lower.
   */
  Optional<RequestVoteReplyProto> rejection(RequestVoteRequestProto request) {
    RaftRpcRequestProto call = request.getServerRequest();
    String peer = call.getRequestorId().toStringUtf8();
    Sent own = unanswered.get(peer);
    if (!request.getPreVote()
        || own == null
        || own.at().elapsedTimeMs() > AGE_MILLIS_MAX
        || !own.last().equals(TermIndex.valueOf(request.getCandidateLastEntry()))
        || call.getReplyId().toStringUtf8().compareTo(peer) > 0) {
      return Optional.empty();
    }
    RequestVoteReplyProto.Builder reply =
        RequestVoteReplyProto.newBuilder().setTerm(request.getCandidateTerm());
    reply
        .getServerReplyBuilder()
        .setRequestorId(call.getRequestorId())
        .setReplyId(call.getReplyId())
        .setRaftGroupId(call.getRaftGroupId());
    return Optional.of(reply.build());
  }
}
