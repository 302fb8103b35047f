package dev.swarm.node.bootstrap;

import dev.swarm.core.net.HostPort;
import dev.swarm.v1.BootstrapAnswer;
import java.util.Map;

/**
 * Lets a leader ask its peers less often while their answers stay the same, because each question
 * costs both sides a connection.
 */
final class SurveyPace {
  /** About 20 s, which outlasts every wait that counts rounds. */
  static final int ROUNDS_UNTIL_CALM = 16;

  /** Well below the number of steps after which {@link Callers} forgets the leader. */
  static final int STEPS_PER_CALM_ROUND = 3;

  /** About 30 s, for which Java caches a peer's address. */
  static final int STEPS_PER_COMPLETE_ROUND = 24;

  private Map<HostPort, BootstrapAnswer> latest = Map.of();
  private long unchangedRounds;
  private int stepsSinceRound;
  private int stepsPerCalmRound = STEPS_PER_CALM_ROUND;

  void record(PeerDirectory.Round round, Map<HostPort, BootstrapAnswer> answers, String clusterId) {
    stepsPerCalmRound =
        isComplete(round, answers, clusterId) ? STEPS_PER_COMPLETE_ROUND : STEPS_PER_CALM_ROUND;
    unchangedRounds = answers.equals(latest) ? unchangedRounds + 1 : 0;
    latest = answers;
    stepsSinceRound = 0;
  }

  /** Counts one step of the bootstrap, and returns whether the leader must ask in that step. */
  boolean nextStepAsks() {
    stepsSinceRound++;
    return unchangedRounds < ROUNDS_UNTIL_CALM || stepsSinceRound >= stepsPerCalmRound;
  }

  /**
   * Whether each listed peer is a manager of this swarm. Raft then notices a peer's loss, and a
   * peer that restarts or changes its role asks the leader itself. A shared name is never complete,
   * because it can gain the addresses of another swarm.
   */
  private static boolean isComplete(
      PeerDirectory.Round round, Map<HostPort, BootstrapAnswer> answers, String clusterId) {
    if (round.shared() || !answers.keySet().containsAll(round.peers())) {
      return false;
    }
    return answers.values().stream()
        .map(BootstrapAnswer::getMember)
        .allMatch(member ->
            member.getClusterId().equals(clusterId) && !member.getManagerAddress().isEmpty());
  }
}
