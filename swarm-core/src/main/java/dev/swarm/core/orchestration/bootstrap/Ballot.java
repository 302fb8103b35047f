package dev.swarm.core.orchestration.bootstrap;

import java.util.Comparator;

/**
 * A unique Paxos proposal number in the election of the bootstrap node, ordered by round and then
 * machine.
 *
 * @param round from 1; 0 is lower than all proposals
 * @param machine the proposer's ID
 */
public record Ballot(long round, String machine) implements Comparable<Ballot> {
  static final Ballot NONE = new Ballot(0, "");

  private static final Comparator<Ballot> ORDER =
      Comparator.comparingLong(Ballot::round).thenComparing(Ballot::machine);

  @Override
  public int compareTo(Ballot other) {
    return ORDER.compare(this, other);
  }
}
