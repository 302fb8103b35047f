package dev.swarm.manager.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Lets a repeated pre-vote share the reply to the request that is still on its way. Ratis and
 * {@link EarlyElectionTrigger} may both ask, and a peer that grants one request rejects the next
 * for a whole election timeout. Thread-safe.
 */
final class PendingPreVotes {
  private record Question(String peer, long term, TermIndex last) {}

  private final Map<Question, CompletableFuture<RequestVoteReplyProto>> replies =
      new HashMap<>(); // guarded by this

  /** {@code send} must not block. */
  synchronized CompletableFuture<RequestVoteReplyProto> ask(
      RequestVoteRequestProto request, Supplier<CompletableFuture<RequestVoteReplyProto>> send) {
    if (!request.getPreVote()) {
      return send.get();
    }
    Question question =
        new Question(
            request.getServerRequest().getReplyId().toStringUtf8(),
            request.getCandidateTerm(),
            TermIndex.valueOf(request.getCandidateLastEntry()));
    replies.values().removeIf(CompletableFuture::isDone);
    return replies.computeIfAbsent(question, _ -> send.get()).copy();
  }
}
