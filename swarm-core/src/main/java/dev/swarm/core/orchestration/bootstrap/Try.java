package dev.swarm.core.orchestration.bootstrap;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The immutable state of a Paxos proposer in one round of electing the node that initializes the
 * swarm. It holds the current request and the responses so far.
 *
 * <p>A node is chosen once a quorum accepts it in one round. Any two quorums overlap, so later
 * rounds choose the same node, unless every machine in the overlap has lost its state.
 *
 * @param self the proposer's machine ID
 * @param needed the quorum size, a majority
 * @param question the current request
 * @param answers the latest response from each address
 */
public record Try(String self, int needed, Question question, Map<String, Heard> answers) {
  /**
   * A Paxos response with its sender's ID, so that a machine with two addresses counts once in a
   * quorum.
   */
  public record Heard(String machine, Answer answer) {}

  /**
   * A new Paxos round, and the proposer's own promise, which must be on disk before any request is
   * sent.
   */
  public record Begun(Memory memory, Try first) {}

  /** The progress or outcome of a Paxos round that elects the node that initializes the swarm. */
  public sealed interface State {
    /** The election of the swarm's first node is waiting for more responses. */
    record Asking() implements State {}

    /**
     * A quorum of machines is reachable and none has been in a swarm, so the election of the first
     * node can start.
     */
    record Complete() implements State {}

    record Chosen(String founder) implements State {}

    /**
     * Another proposer has a higher ballot. A new round may start after a delay.
     *
     * @param by the highest ballot seen
     */
    record Overtaken(Ballot by) implements State {}

    /** A machine reported that it is or was in a swarm, so no new swarm may be initialized. */
    record Settled() implements State {}
  }

  public Try {
    answers = Map.copyOf(answers);
  }

  /**
   * Starts the step before an election, which asks the machines whether they are reachable and
   * already in a swarm.
   */
  public static Try look(String self, int needed) {
    return new Try(self, needed, new Question.Look(), Map.of());
  }

  /**
   * Starts a Paxos round with a ballot above all known ballots.
   *
   * @param highestSeen the highest ballot that other machines reported
   */
  public static Begun begin(String self, int needed, Memory memory, Ballot highestSeen) {
    long round = Math.max(memory.promised().round(), highestSeen.round()) + 1;
    Question question = new Question.Prepare(new Ballot(round, self));
    // Persisting the promise keeps this machine from reusing the ballot after a restart.
    return new Begun(memory.on(question).memory(), new Try(self, needed, question, Map.of()));
  }

  /**
   * Returns the Paxos round after a response. A quorum of promises starts phase 2.
   *
   * @param asked the request that was answered; a response to an earlier request is ignored
   */
  public Try on(Question asked, String address, Heard answer) {
    if (!asked.equals(question)) {
      return this;
    }
    Map<String, Heard> more = new HashMap<>(answers);
    more.put(address, answer);
    Try after = new Try(self, needed, question, more);
    return question instanceof Question.Prepare(Ballot ballot)
            && after.count(Answer.Promised.class) >= needed
        ? new Try(self, needed, new Question.Accept(ballot, after.bootstrapNode()), Map.of())
        : after;
  }

  private long count(Class<? extends Answer> kind) {
    return answers.values().stream()
        .filter(reply -> kind.isInstance(reply.answer()))
        .map(Heard::machine)
        .distinct()
        .count();
  }

  /**
   * Whether one of the responses came from this machine, which shows that it is among the listed
   * bootstrap peers.
   */
  public boolean isAsked() {
    return answers.values().stream().anyMatch(reply -> reply.machine().equals(self));
  }

  /**
   * Returns the node to propose as the swarm's first manager: the one in the highest accepted Paxos
   * proposal, or else this machine.
   */
  private String bootstrapNode() {
    return answers.values().stream()
        .flatMap(reply ->
            reply.answer() instanceof Answer.Promised(Optional<Memory.Accepted> accepted)
                ? accepted.stream()
                : Optional.<Memory.Accepted>empty().stream())
        .max(Comparator.comparing(Memory.Accepted::ballot))
        .map(Memory.Accepted::founder)
        .orElse(self);
  }

  public State state() {
    if (count(Answer.Settled.class) > 0) {
      return new State.Settled();
    }
    Optional<Ballot> later =
        answers.values().stream()
            .flatMap(reply ->
                reply.answer() instanceof Answer.Overtaken(Ballot promised)
                    ? Optional.of(promised).stream()
                    : Optional.<Ballot>empty().stream())
            .max(Comparator.naturalOrder());
    if (later.isPresent()) {
      return new State.Overtaken(later.get());
    }
    return switch (question) {
      case Question.Look() ->
          count(Answer.Here.class) >= needed ? new State.Complete() : new State.Asking();
      case Question.Prepare prepare -> new State.Asking();
      case Question.Accept(Ballot ballot, String bootstrapNode) ->
          count(Answer.Agreed.class) >= needed
              ? new State.Chosen(bootstrapNode)
              : new State.Asking();
    };
  }
}
