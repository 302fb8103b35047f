package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionScheduleTest {
  private final ElectionSchedule schedule =
      new ElectionSchedule(
          RaftOptions.of(
                  Path.of("unused"), "cluster", new Peer("one", "one:2377"), RaftOptions.Start.JOIN)
              .electionTimeoutMin());

  private List<Long> turnsOfFourFollowers(int followedSeconds, int withdrawals) {
    return IntStream.range(0, 4)
        .mapToObj(turn ->
            schedule.dueAfter(Duration.ofSeconds(followedSeconds), turn, withdrawals).toMillis())
        .toList();
  }

  @Test
  void followersOfAnEstablishedLeaderAskInTurn() {
    assertEquals(List.of(1100L, 1250L, 1400L, 1550L), turnsOfFourFollowers(5, 0));
  }

  /** Ratis alone takes up to 4 s. */
  @Test
  void newLeaderGetsMoreTimeButIsReplacedWithinTwoAndAHalfSeconds() {
    assertEquals(List.of(1700L, 1850L, 2000L, 2150L), turnsOfFourFollowers(0, 0));
    assertEquals(turnsOfFourFollowers(0, 0), turnsOfFourFollowers(4, 0));
  }

  @Test
  void crossedPreVotesSpreadTheTurns() {
    assertEquals(List.of(1100L, 2350L, 3600L, 4850L), turnsOfFourFollowers(5, 1));
  }
}
