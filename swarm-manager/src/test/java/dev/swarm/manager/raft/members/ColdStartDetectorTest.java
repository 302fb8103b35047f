package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.GetContinuityResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ColdStartDetectorTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);

  private final VirtualTime time = new VirtualTime(NOW);
  private final FakeRaftLog log = new FakeRaftLog();
  private final Map<String, ColdStartDetector> reachable = new HashMap<>();
  private final Map<String, Duration> clockErrors = new HashMap<>();
  private final Set<String> hanging = new HashSet<>();
  private Snapshot state = swarm(FeatureLevel.known());
  private boolean quorum = true;

  private final class Leader implements Requests {
    @Override
    public Snapshot snapshot() {
      return state;
    }

    @Override
    public CompletionStage<Snapshot> read() {
      return CompletableFuture.completedFuture(state);
    }

    @Override
    public <R> CompletionStage<R> submit(Decision<R> decision) {
      if (!quorum) {
        return CompletableFuture.failedFuture(
            new RejectedException(new Rejection(Rejection.Kind.UNAVAILABLE, "no quorum")));
      }
      var context = new Decision.Context(time.now(), state.index() + 1, () -> "id");
      var accepted = (Verdict.Accepted<R>) decision.decide(state, context);
      state = state.apply(context.index(), context.now(), accepted.changes()).snapshot();
      return CompletableFuture.completedFuture(accepted.reply().apply(state));
    }
  }

  ColdStartDetectorTest() {
    for (String id : List.of("a", "b", "c")) {
      log.peers.add(new Peer(id, id + ":2377"));
      restart(id);
    }
  }

  private static Snapshot swarm(int level) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(level).build();
    Cluster cluster = new Cluster("id", Meta.NONE, object);
    var created = new Change.PutCluster(Generations.first(NOW.minus(YEAR)).storedIn(cluster));
    return Snapshot.EMPTY.apply(1, NOW, List.of(created)).snapshot();
  }

  private void restart(String id) {
    reachable.put(id, new ColdStartDetector(log, new Leader(), time, time, id, this::ask));
  }

  private CompletionStage<GetContinuityResponse> ask(Peer peer) {
    if (hanging.contains(peer.id())) {
      return new CompletableFuture<>();
    }
    ColdStartDetector manager = reachable.get(peer.id());
    if (manager == null) {
      return CompletableFuture.failedFuture(new IOException("unreachable"));
    }
    Instant clock = time.now().plus(clockErrors.getOrDefault(peer.id(), Duration.ZERO));
    return CompletableFuture.completedFuture(
        manager.continuity().toBuilder().setNowEpochMillis(clock.toEpochMilli()).build());
  }

  private void elect(String leader) {
    reachable.forEach(
        (id, manager) -> manager.leadership(new Leadership(leader, 1, id.equals(leader))));
    time.pass(Duration.ofSeconds(10));
  }

  private boolean mayServe(String id) {
    return Objects.requireNonNull(reachable.get(id)).running().toCompletableFuture().isDone();
  }

  /** Returns how far the tokens have been raised, rounded to days of the clock. */
  private long raisedDays() {
    return Math.round(offset() / (double) (86_400L << 20));
  }

  private long offset() {
    return state.cluster().orElseThrow().object().getTokenOffset();
  }

  @Test
  void onlyARestartOfAllManagersRaisesTheTokens() {
    elect("c");
    assertEquals(365, raisedDays());
    long first = offset();

    elect("b");
    for (String id : List.of("a", "b", "c")) {
      restart(id);
      elect(id);
      assertTrue(mayServe(id));
    }
    ColdStartDetector partitioned = Objects.requireNonNull(reachable.remove("c"));
    elect("a");
    reachable.put("c", partitioned);
    restart("a");
    restart("b");
    elect("a");
    assertEquals(first, offset());

    List.of("a", "b", "c").forEach(this::restart);
    elect("b");
    assertTrue(offset() > first);
  }

  @Test
  void restartedMajorityDoesNotWaitForTheOthers() {
    reachable.remove("c");

    elect("a");

    assertEquals(365, raisedDays());
    assertTrue(mayServe("a"));
  }

  @Test
  void restartedFollowerThatTakesOverDoesNotWaitForTheHangingLeader() {
    elect("a");
    long offset = offset();
    restart("b");
    hanging.add("a");
    elect("a");

    elect("b");

    assertTrue(mayServe("b"));
    assertEquals(offset, offset());
  }

  @Test
  void firstLeaderOfANewSwarmServesWithoutARaise() {
    state = Snapshot.EMPTY;
    quorum = false;

    elect("a");

    assertTrue(mayServe("a"));
  }

  @Test
  void nextLeaderRaisesTheTokensIfTheFirstCouldNot() {
    quorum = false;
    elect("a");
    assertFalse(mayServe("a"));

    reachable.remove("a");
    quorum = true;
    elect("b");

    assertEquals(365, raisedDays());
  }

  @Test
  void oneClockThatIsAheadIsIgnored() {
    reachable.remove("c");
    clockErrors.put("b", YEAR);

    elect("a");

    assertEquals(365, raisedDays());
  }

  @Test
  void oneClockOfThreeThatIsBehindIsIgnored() {
    clockErrors.put("b", YEAR.multipliedBy(-10));

    elect("a");

    assertEquals(365, raisedDays());
  }

  @Test
  void leaderBelowLevel11ServesWithoutARaise() {
    state = swarm(10);

    elect("a");

    assertTrue(mayServe("a"));
    assertEquals(1, state.index());
  }
}
