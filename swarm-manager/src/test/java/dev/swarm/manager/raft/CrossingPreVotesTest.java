package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrossingPreVotesTest {
  private static RequestVoteRequestProto request(
      String from, String to, long lastIndex, boolean preVote) {
    RequestVoteRequestProto.Builder request =
        RequestVoteRequestProto.newBuilder()
            .setPreVote(preVote)
            .setCandidateLastEntry(TermIndex.valueOf(1, lastIndex).toProto());
    request
        .getServerRequestBuilder()
        .setRequestorId(ByteString.copyFromUtf8(from))
        .setReplyId(ByteString.copyFromUtf8(to));
    return request.build();
  }

  @ParameterizedTest
  @CsvSource({"a, 5, true, false", "c, 5, true, true", "c, 6, true, false", "c, 5, false, false"})
  void onlyACrossingPreVoteWithAnEqualLogAndAHigherIdIsRejected(
      String peer, long lastIndex, boolean preVote, boolean rejected) {
    CrossingPreVotes votes = new CrossingPreVotes();
    RequestVoteRequestProto incoming = request(peer, "b", lastIndex, preVote);
    Runnable ended = votes.sending(request("b", peer, 5, true));
    assertEquals(rejected, votes.rejection(incoming).isPresent());
    ended.run();
    assertEquals(Optional.empty(), votes.rejection(incoming));
  }
}
