package dev.swarm.core.orchestration.bootstrap;

import java.util.Optional;

/**
 * The durable state of a Paxos acceptor in the election of the node that initializes the swarm. The
 * acceptor must write its new state to disk before it responds to a request.
 *
 * @param promised the ballot below which requests are rejected
 * @param accepted the last accepted proposal
 * @param settled whether the machine is or was in a swarm
 */
public record Memory(Ballot promised, Optional<Accepted> accepted, boolean settled) {
  public static final Memory EMPTY = new Memory(Ballot.NONE, Optional.empty(), false);

  /** An accepted proposal: its ballot and the proposed bootstrap node. */
  public record Accepted(Ballot ballot, String founder) {}

  /**
   * A Paxos acceptor's response, and its new state, which must be on disk before the response is
   * sent.
   */
  public record Step(Memory memory, Answer answer) {}

  public Step on(Question question) {
    if (settled) {
      return new Step(this, new Answer.Settled());
    }
    return switch (question) {
      case Question.Look() -> new Step(this, new Answer.Here());
      case Question.Prepare(Ballot ballot) ->
          ballot.compareTo(promised) < 0
              ? overtaken()
              : new Step(new Memory(ballot, accepted, false), new Answer.Promised(accepted));
      case Question.Accept(Ballot ballot, String bootstrapNode) ->
          ballot.compareTo(promised) < 0
              ? overtaken()
              : new Step(
                  new Memory(ballot, Optional.of(new Accepted(ballot, bootstrapNode)), false),
                  new Answer.Agreed());
    };
  }

  private Step overtaken() {
    return new Step(this, new Answer.Overtaken(promised));
  }

  /**
   * Returns this election state for a machine that is already in a swarm and so answers every
   * request with {@link Answer.Settled}.
   */
  public Memory inSwarm() {
    return new Memory(promised, accepted, true);
  }
}
