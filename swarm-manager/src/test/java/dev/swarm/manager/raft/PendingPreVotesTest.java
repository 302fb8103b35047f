package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class PendingPreVotesTest {
  private final PendingPreVotes pending = new PendingPreVotes();
  private final List<CompletableFuture<RequestVoteReplyProto>> sent = new ArrayList<>();

  private CompletableFuture<RequestVoteReplyProto> ask(
      String peer, long term, long index, boolean preVote) {
    RequestVoteRequestProto.Builder request =
        RequestVoteRequestProto.newBuilder().setCandidateTerm(term).setPreVote(preVote);
    request.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8(peer));
    request.getCandidateLastEntryBuilder().setTerm(1).setIndex(index);
    return pending.ask(
        request.build(),
        () -> {
          sent.add(new CompletableFuture<>());
          return sent.getLast();
        });
  }

  @Test
  void repeatedPreVoteSharesOnlyAnOutstandingReply() {
    ask("two", 1, 5, true).cancel(true);
    CompletableFuture<RequestVoteReplyProto> repeated = ask("two", 1, 5, true);
    sent.getFirst().complete(RequestVoteReplyProto.getDefaultInstance());
    assertEquals(RequestVoteReplyProto.getDefaultInstance(), repeated.resultNow());
    assertFalse(ask("two", 1, 5, true).isDone());
  }

  @Test
  void votesAndDifferentPreVotesAreAllSent() {
    List<?> asked =
        List.of(
            ask("two", 1, 5, true),
            ask("two", 1, 5, false),
            ask("three", 1, 5, true),
            ask("two", 2, 5, true),
            ask("two", 1, 6, true));
    assertEquals(asked.size(), sent.size());
  }
}
