package dev.swarm.node.bootstrap;

import dev.swarm.core.orchestration.bootstrap.Answer;
import dev.swarm.core.orchestration.bootstrap.Ballot;
import dev.swarm.core.orchestration.bootstrap.Memory;
import dev.swarm.core.orchestration.bootstrap.Question;
import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapBallot;
import dev.swarm.v1.BootstrapMemory;
import dev.swarm.v1.BootstrapNothing;
import dev.swarm.v1.BootstrapQuestion;
import dev.swarm.v1.BootstrapSwarm;
import dev.swarm.v1.BootstrapVote;
import java.io.IOException;
import java.util.Optional;

/**
 * Converts Paxos messages and state to and from protobuf, for electing the machine that initializes
 * a swarm.
 */
final class BootstrapCodec {
  private BootstrapCodec() {}

  static BootstrapQuestion of(Question question) {
    BootstrapQuestion.Builder wire = BootstrapQuestion.newBuilder();
    return switch (question) {
      case Question.Look() -> wire.setLook(BootstrapNothing.getDefaultInstance()).build();
      case Question.Prepare(Ballot ballot) -> wire.setPrepare(of(ballot)).build();
      case Question.Accept(Ballot ballot, String bootstrapNode) ->
          wire.setAccept(vote(ballot, bootstrapNode)).build();
    };
  }

  static Question of(BootstrapQuestion wire) throws IOException {
    return switch (wire.getKindCase()) {
      case LOOK -> new Question.Look();
      case PREPARE -> new Question.Prepare(of(wire.getPrepare()));
      case ACCEPT ->
          new Question.Accept(of(wire.getAccept().getBallot()), wire.getAccept().getFounder());
      case PROMOTE, KIND_NOT_SET ->
          throw new IOException(
              "a bootstrap peer sent a request type that this daemon version does not support");
    };
  }

  /**
   * Encodes a reply to a peer's election request. Includes {@code swarm}, the join token and
   * manager addresses, only if the reply is that a swarm already exists.
   */
  static BootstrapAnswer of(String machine, Answer answer, BootstrapSwarm swarm) {
    BootstrapAnswer.Builder wire = BootstrapAnswer.newBuilder().setMachine(machine);
    return switch (answer) {
      case Answer.Here() -> wire.setHere(BootstrapNothing.getDefaultInstance()).build();
      case Answer.Promised(Optional<Memory.Accepted> accepted) ->
          wire.setPromised(vote(accepted)).build();
      case Answer.Agreed() -> wire.setAgreed(BootstrapNothing.getDefaultInstance()).build();
      case Answer.Overtaken(Ballot promised) -> wire.setOvertaken(of(promised)).build();
      case Answer.Settled() -> wire.setSettled(swarm).build();
    };
  }

  static Answer of(BootstrapAnswer wire) throws IOException {
    return switch (wire.getKindCase()) {
      case HERE -> new Answer.Here();
      case PROMISED -> new Answer.Promised(accepted(wire.getPromised()));
      case AGREED -> new Answer.Agreed();
      case OVERTAKEN -> new Answer.Overtaken(of(wire.getOvertaken()));
      case SETTLED -> new Answer.Settled();
      case KIND_NOT_SET ->
          throw new IOException(
              "a bootstrap peer sent a response type that this daemon version does not support");
    };
  }

  static BootstrapMemory of(String machine, Memory memory, boolean candidate) {
    return BootstrapMemory.newBuilder()
        .setMachine(machine)
        .setPromised(of(memory.promised()))
        .setAccepted(vote(memory.accepted()))
        .setSettled(memory.settled())
        .setCandidate(candidate)
        .build();
  }

  static Memory memory(BootstrapMemory wire) {
    return new Memory(of(wire.getPromised()), accepted(wire.getAccepted()), wire.getSettled());
  }

  private static BootstrapBallot of(Ballot ballot) {
    return BootstrapBallot.newBuilder()
        .setRound(ballot.round())
        .setMachine(ballot.machine())
        .build();
  }

  private static Ballot of(BootstrapBallot wire) {
    return new Ballot(wire.getRound(), wire.getMachine());
  }

  private static BootstrapVote vote(Ballot ballot, String bootstrapNode) {
    return BootstrapVote.newBuilder().setBallot(of(ballot)).setFounder(bootstrapNode).build();
  }

  private static BootstrapVote vote(Optional<Memory.Accepted> accepted) {
    return accepted
        .map(vote -> vote(vote.ballot(), vote.founder()))
        .orElseGet(BootstrapVote::getDefaultInstance);
  }

  private static Optional<Memory.Accepted> accepted(BootstrapVote wire) {
    return wire.hasBallot()
        ? Optional.of(new Memory.Accepted(of(wire.getBallot()), wire.getFounder()))
        : Optional.empty();
  }
}
