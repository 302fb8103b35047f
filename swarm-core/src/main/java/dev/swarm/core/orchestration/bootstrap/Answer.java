package dev.swarm.core.orchestration.bootstrap;

import java.util.Optional;

/** A machine's response in the Paxos election of the node that initializes the swarm. */
public sealed interface Answer {
  /** The machine is reachable and has never been in a swarm. */
  record Here() implements Answer {}

  /**
   * The Paxos promise to reject lower ballots.
   *
   * @param accepted the proposal that the machine last accepted
   */
  record Promised(Optional<Memory.Accepted> accepted) implements Answer {}

  /** The machine has accepted the proposal. */
  record Agreed() implements Answer {}

  /**
   * The machine rejects the request because it has promised a higher ballot.
   *
   * @param promised the higher ballot
   */
  record Overtaken(Ballot promised) implements Answer {}

  /** The machine is or was in a swarm, so no new swarm is needed. */
  record Settled() implements Answer {}
}
