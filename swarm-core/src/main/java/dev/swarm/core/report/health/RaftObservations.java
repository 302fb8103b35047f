package dev.swarm.core.report.health;

import java.util.List;

/**
 * What the managers have learned from each other's calls and answers.
 *
 * @param logs the ends of the Raft logs of the managers that answer or ask for votes
 * @param refusingVoters the IDs of the voters that do not accept this node as a manager
 * @param rivalLeaders the IDs of the former managers that keep calling as a leader
 */
public record RaftObservations(
    List<LogPosition> logs, List<String> refusingVoters, List<String> rivalLeaders) {
  public static final RaftObservations NONE = new RaftObservations(List.of(), List.of(), List.of());
}
