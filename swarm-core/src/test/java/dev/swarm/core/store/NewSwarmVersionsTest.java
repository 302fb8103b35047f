package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.TaskInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewSwarmVersionsTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00.500Z");

  private static Snapshot createdAt(Instant now) {
    return startedWith(Generations.first(now), now);
  }

  private static Snapshot startedWith(Generations.Start start, Instant now) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known());
    var cluster = new Cluster("id", Meta.NONE, object.build());
    return Snapshot.EMPTY
        .apply(start.index(), now, List.of(new Change.PutCluster(start.storedIn(cluster))))
        .snapshot();
  }

  private static long absoluteIndex(Snapshot state) {
    return Generations.absolute(state, state.index());
  }

  @Test
  void newSwarmHasLowVersions() {
    assertEquals(1, createdAt(NOW).cluster().orElseThrow().meta().version());
  }

  @Test
  void tokensKeepTheScaleOfVersion03() {
    long firstVersionIn03 = 220_924_800_500L * (1 << 20) / 1000;
    assertEquals(firstVersionIn03 + 1, absoluteIndex(createdAt(NOW)));
  }

  @Test
  void restoreWithAClockThatIsBehindStillRaisesTheTokens() {
    Snapshot backup = createdAt(NOW);
    Instant earlier = NOW.minusSeconds(86_400);
    Snapshot restored = startedWith(Generations.after(backup, earlier), earlier);

    assertTrue(Generations.restoredAt(restored) > absoluteIndex(backup));
    assertEquals(restored.index(), absoluteIndex(restored));
  }

  @Test
  void restoresOfASwarmThatWasCreatedAtAFutureDateGetRisingGenerations() {
    Instant future = NOW.plus(Duration.ofDays(365));
    Snapshot backup = createdAt(future);
    Snapshot previous = backup;
    for (Instant now :
        List.of(NOW, NOW.plusSeconds(1), future.minusSeconds(1), future.plusSeconds(5))) {
      Snapshot restored = startedWith(Generations.after(backup, now), now);
      assertTrue(Generations.of(restored) > Generations.of(previous), now.toString());
      assertTrue(Generations.restoredAt(restored) > absoluteIndex(backup));
      assertEquals(restored.index(), Generations.restoredAt(restored));
      assertTrue(Generations.after(restored, NOW).generation() > Generations.of(restored));
      previous = restored;
    }
  }

  @Test
  void newSwarmStartsAboveABusySwarmOfTheSameSecond() {
    assertTrue(
        absoluteIndex(createdAt(NOW.plusMillis(100))) > absoluteIndex(createdAt(NOW)) + 100_000);
  }

  @Test
  void newSwarmDoesNotCountAsRestored() {
    assertEquals(0, Generations.of(createdAt(NOW)));
    assertEquals(0, Generations.restoredAt(createdAt(NOW)));
  }

  @Test
  void tokensRiseFromANewSwarmToItsRestoreAndToTheNextSwarm() {
    long restored = Generations.after(createdAt(NOW), NOW).index();

    assertTrue(restored > absoluteIndex(createdAt(NOW)));
    assertTrue(absoluteIndex(createdAt(NOW.plusSeconds(1))) > restored);
  }

  @Test
  void secondRestoreWithinTheFirstSecondsGetsAHigherGeneration() {
    Snapshot backup = createdAt(NOW);
    Generations.Start first = Generations.after(backup, NOW);
    Instant later = NOW.plus(Generations.untilNext(startedWith(first, NOW), NOW));
    assertTrue(Generations.after(backup, later).generation() > first.generation());
  }

  @Test
  void wrongClockStillGivesPositiveTokens() {
    for (Instant now : List.of(Instant.EPOCH, Instant.parse("9999-01-01T00:00:00Z"))) {
      assertTrue(
          Math.multiplyExact(absoluteIndex(createdAt(now)), TaskInstance.TOKENS_PER_TASK) > 0);
    }
  }
}
