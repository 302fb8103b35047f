package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeadershipConfirmerTest {
  @AutoClose private final Manager manager = Manager.inMemory();
  private long term = 1;
  private long nanos;
  private int rounds;
  private boolean quorum = true;
  private Runnable duringRound = () -> {};
  private final LeadershipConfirmer confirmer =
      new LeadershipConfirmer(() -> new Leadership("a", term, true), new Quorum(), new Time());

  private final class Quorum implements Requests {
    @Override
    public Snapshot snapshot() {
      return manager.requests().snapshot();
    }

    @Override
    public CompletionStage<Snapshot> read() {
      rounds++;
      duringRound.run();
      return quorum ? manager.requests().read() : noQuorum();
    }

    @Override
    public <R> CompletionStage<R> submit(Decision<R> decision) {
      return quorum ? manager.requests().submit(decision) : noQuorum();
    }

    private static <R> CompletionStage<R> noQuorum() {
      return CompletableFuture.failedStage(new IllegalStateException("no quorum"));
    }
  }

  private final class Time implements Clock {
    @Override
    public Instant now() {
      return Instant.EPOCH.plusNanos(nanos);
    }

    @Override
    public long nanoTime() {
      return nanos;
    }
  }

  @BeforeEach
  void awaitLeader() {
    manager.ready().toCompletableFuture().join();
  }

  private void pause() {
    nanos += Duration.ofSeconds(13).toNanos();
  }

  @Test
  void thousandCallsInASecondShareTwentyRoundsAndOneToken() throws InterruptedException {
    long token = confirmer.confirm().orElseThrow();
    for (int call = 1; call < 1000; call++) {
      nanos += Duration.ofMillis(1).toNanos();
      assertEquals(OptionalLong.of(token), confirmer.confirm());
    }
    assertEquals(20, rounds);
  }

  @Test
  void tokenRisesWithTheTermAlthoughNoObjectChanges() throws InterruptedException {
    long first = confirmer.confirm().orElseThrow();
    term++;
    assertTrue(confirmer.confirm().orElseThrow() > first);
  }

  @Test
  void managerThatBelievesItLeadsIsConfirmedOnlyWithAQuorum() throws InterruptedException {
    for (boolean reachable : new boolean[] {false, true, false, true}) {
      pause();
      quorum = reachable;
      assertEquals(reachable, confirmer.confirm().isPresent());
    }
  }

  @Test
  void answerFromBeforeAPauseOrAnElectionDoesNotCount() throws InterruptedException {
    duringRound = this::pause;
    assertEquals(OptionalLong.empty(), confirmer.confirm());
    duringRound = () -> term++;
    assertEquals(OptionalLong.empty(), confirmer.confirm());
  }
}
