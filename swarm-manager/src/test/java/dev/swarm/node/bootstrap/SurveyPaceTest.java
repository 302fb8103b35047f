package dev.swarm.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.net.HostPort;
import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapMember;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SurveyPaceTest {
  private static final HostPort PEER = new HostPort("peer", Bootstrap.PORT);
  private static final PeerDirectory.Round LISTED = new PeerDirectory.Round(Set.of(PEER), false);

  private final SurveyPace pace = new SurveyPace();

  @Test
  void leaderAsksLessOftenOnlyWhileTheAnswersStayTheSame() {
    for (int round = 0; round <= SurveyPace.ROUNDS_UNTIL_CALM; round++) {
      assertEquals(1, stepsUntilRound());
      answerAs("first");
    }
    assertEquals(SurveyPace.STEPS_PER_CALM_ROUND, stepsUntilRound());
    answerAs("first");
    assertEquals(SurveyPace.STEPS_PER_CALM_ROUND, stepsUntilRound());

    answerAs("replacement");
    assertEquals(1, stepsUntilRound());
  }

  @Test
  void leaderAsksRarelyOnlyIfEachListedPeerManagesItsSwarm() {
    var manager = BootstrapMember.newBuilder().setClusterId("swarm").setManagerAddress("peer:2377");
    assertEquals(SurveyPace.STEPS_PER_COMPLETE_ROUND, calmSteps(LISTED, manager));

    int usual = SurveyPace.STEPS_PER_CALM_ROUND;
    assertEquals(usual, calmSteps(LISTED, manager.clone().clearManagerAddress()));
    assertEquals(usual, calmSteps(LISTED, manager.clone().setClusterId("other")));
    assertEquals(usual, calmSteps(new PeerDirectory.Round(Set.of(PEER), true), manager));
    Set<HostPort> withAbsentPeer = Set.of(PEER, new HostPort("absent", Bootstrap.PORT));
    assertEquals(usual, calmSteps(new PeerDirectory.Round(withAbsentPeer, false), manager));
  }

  private int calmSteps(PeerDirectory.Round round, BootstrapMember.Builder member) {
    var answers = Map.of(PEER, BootstrapAnswer.newBuilder().setMember(member).build());
    for (int i = 0; i <= SurveyPace.ROUNDS_UNTIL_CALM; i++) {
      pace.record(round, answers, "swarm");
    }
    return stepsUntilRound();
  }

  private void answerAs(String machine) {
    BootstrapAnswer answer = BootstrapAnswer.newBuilder().setMachine(machine).build();
    pace.record(LISTED, Map.of(PEER, answer), "swarm");
  }

  private int stepsUntilRound() {
    int steps = 1;
    while (!pace.nextStepAsks()) {
      steps++;
    }
    return steps;
  }
}
