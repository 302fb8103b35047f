package dev.swarm.core.orchestration.bootstrap;

/** A request in the Paxos election of the node that initializes the swarm. */
public sealed interface Question {
  /** A probe for reachability and for an existing swarm. Changes no state. */
  record Look() implements Question {}

  /**
   * Paxos phase 1: asks for a promise to reject lower ballots, and for the last accepted proposal.
   */
  record Prepare(Ballot ballot) implements Question {}

  /** Paxos phase 2: proposes {@code founder} as the bootstrap node. */
  record Accept(Ballot ballot, String founder) implements Question {}
}
