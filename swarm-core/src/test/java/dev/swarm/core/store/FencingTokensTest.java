package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FencingTokensTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00.500Z");
  private static final Instant FUTURE = NOW.plus(Duration.ofDays(365));

  private static Snapshot createdAt(Instant now) {
    return createdAt(now, FeatureLevel.known());
  }

  private static Snapshot createdAt(Instant now, int level) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(level).build();
    Cluster cluster = Generations.first(now).storedIn(new Cluster("id", Meta.NONE, object));
    return Snapshot.EMPTY.apply(1, now, List.of(new Change.PutCluster(cluster))).snapshot();
  }

  private static Snapshot restartedAt(Snapshot state, Instant now) {
    long index = state.index() + 1;
    return state.apply(index, state.at(), FencingTokens.raise(state, index, now)).snapshot();
  }

  private static Snapshot restoredAt(Snapshot backup, Instant now) {
    Generations.Start start = Generations.after(backup, now);
    Cluster cluster =
        FencingTokens.afterRestore(
            start.storedIn(backup.cluster().orElseThrow()), start.index(), backup, now);
    return backup
        .apply(start.index(), backup.at(), List.of(new Change.PutCluster(cluster)))
        .snapshot();
  }

  private static long token(Snapshot state) {
    return tokenAfter(state, 0);
  }

  private static long tokenAfter(Snapshot state, int entries) {
    return FencingTokens.at(state.cluster(), state.index() + entries);
  }

  @Test
  void swarmThatStartedLastHasTheHighestTokens() {
    Snapshot green = createdAt(NOW.plusSeconds(1));
    Snapshot blue = restartedAt(createdAt(NOW), NOW.plusSeconds(2));

    assertTrue(token(blue) > tokenAfter(green, 1_000_000));
    assertTrue(token(restartedAt(green, NOW.plusSeconds(3))) > tokenAfter(blue, 1_000_000));
    assertTrue(token(createdAt(NOW.plusSeconds(3))) > tokenAfter(blue, 1_000_000));
    assertTrue(token(restoredAt(green, NOW.plusSeconds(4))) > tokenAfter(blue, 1_000_000));
  }

  @Test
  void raiseLeavesTheGenerationsOfVolumesAlone() {
    Snapshot before = createdAt(NOW);

    assertEquals(
        Generations.absolute(before, 7), Generations.absolute(restartedAt(before, FUTURE), 7));
  }

  @Test
  void clockThatIsBehindAndLevel10ChangeNothing() {
    assertEquals(List.of(), FencingTokens.raise(createdAt(NOW), 2, NOW.minusSeconds(1)));
    assertEquals(List.of(), FencingTokens.raise(createdAt(NOW), 2, Instant.EPOCH));
    assertEquals(List.of(), FencingTokens.raise(createdAt(NOW, 10), 2, FUTURE));
    Snapshot restored = restoredAt(createdAt(FUTURE, 10), NOW);
    assertEquals(0, restored.cluster().orElseThrow().object().getTokenOffset());
  }

  @Test
  void restoreContinuesAboveRaisedTokensWhateverTheClocksShow() {
    Instant absurd = Instant.parse("9999-01-01T00:00:00Z");
    for (Instant restart : List.of(NOW.plusSeconds(60), FUTURE, absurd)) {
      Snapshot backup = restartedAt(createdAt(NOW), restart);
      for (Instant restore : List.of(Instant.EPOCH, NOW, restart, FUTURE)) {
        assertTrue(token(backup) > token(createdAt(NOW)));
        assertTrue(token(restoredAt(backup, restore)) > token(backup), restart + " " + restore);
      }
    }
  }

  @Test
  void laterRestoreOfABackupFromAFutureDateGetsHigherTokens() {
    for (Snapshot backup : List.of(createdAt(FUTURE), restartedAt(createdAt(NOW), FUTURE))) {
      Snapshot first = restoredAt(backup, NOW);

      assertTrue(token(restoredAt(backup, NOW.plusSeconds(60))) > tokenAfter(first, 10_000));
      assertTrue(token(restoredAt(backup, FUTURE.plus(Duration.ofDays(1)))) > token(first));
    }
  }

  @Test
  void restoresOfABackupWithTheRightTimeAreOrderedAroundTheFutureDate() {
    Snapshot corrected =
        Snapshot.EMPTY
            .apply(
                1, NOW, List.of(new Change.PutCluster(createdAt(FUTURE).cluster().orElseThrow())))
            .snapshot();
    for (Snapshot backup : List.of(corrected, restartedAt(createdAt(NOW), FUTURE))) {
      Snapshot earlier = restoredAt(backup, NOW);
      for (int minutes = -3000; minutes <= 3000; minutes += 10) {
        Snapshot later = restoredAt(backup, FUTURE.plus(Duration.ofMinutes(minutes)));
        assertTrue(token(later) > tokenAfter(earlier, 10_000), minutes + " minutes");
        earlier = later;
      }
    }
  }

  @Test
  void swarmThatEndedIsOutbidOnceAndNotBeforeItsEnd() {
    Snapshot state = createdAt(NOW);
    Instant end = NOW.plusSeconds(60);
    assertEquals(List.of(), FencingTokens.succeed(state, 2, end, end.minusSeconds(1)));

    Snapshot raised = state.apply(2, end, FencingTokens.succeed(state, 2, end, end)).snapshot();

    assertTrue(token(raised) > token(createdAt(end.minusSeconds(1))));
    assertEquals(List.of(), FencingTokens.succeed(raised, 3, end, FUTURE));
  }

  @Test
  void restoreWithCorrectClocksStaysBelowALaterSwarm() {
    for (Duration age : List.of(Duration.ZERO, Duration.ofHours(1), Duration.ofDays(1000))) {
      Snapshot restored = restoredAt(createdAt(NOW), NOW.plus(age));

      assertTrue(token(restored) < token(createdAt(NOW.plus(age).plusSeconds(1))));
    }
  }
}
