package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.TaskInstance;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewSwarmVersionsTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00.500Z");

  private static Snapshot createdAt(Instant now) {
    return startedWith(Generations.first(now), now);
  }

  private static Snapshot startedWith(Generations.Start start, Instant now) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setGeneration(start.generation()).build();
    return Snapshot.EMPTY
        .apply(
            start.index(),
            now,
            List.of(new Change.PutCluster(new Cluster("id", Meta.NONE, object))))
        .snapshot();
  }

  @Test
  void newSwarmStartsAboveABusySwarmOfTheSameSecond() {
    assertTrue(createdAt(NOW.plusMillis(100)).index() > createdAt(NOW).index() + 100_000);
  }

  @Test
  void newSwarmDoesNotCountAsRestored() {
    assertEquals(0, Generations.of(createdAt(NOW)));
    assertEquals(0, Generations.restoredAt(createdAt(NOW)));
  }

  @Test
  void versionsRiseFromANewSwarmToItsRestoreAndToTheNextSwarm() {
    long restored = Generations.after(createdAt(NOW), NOW).index();

    assertTrue(restored > createdAt(NOW).index());
    assertTrue(createdAt(NOW.plusSeconds(1)).index() > restored);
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
      assertTrue(Math.multiplyExact(createdAt(now).index(), TaskInstance.TOKENS_PER_TASK) > 0);
    }
  }
}
