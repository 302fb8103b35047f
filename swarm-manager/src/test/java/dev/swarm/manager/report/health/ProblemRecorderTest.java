package dev.swarm.manager.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ProblemRecorderTest implements Requests {
  private final VirtualTime time = new VirtualTime();
  private final ProblemRecorder recorder = new ProblemRecorder(this, this::diagnose, time);
  private Snapshot state = Snapshot.EMPTY;
  private int checks;

  @Override
  public Snapshot snapshot() {
    return state;
  }

  @Override
  public <R> CompletionStage<R> submit(Decision<R> decision) {
    var context = new Decision.Context(time.now(), state.index() + 1, () -> "unused");
    var accepted = (Verdict.Accepted<R>) decision.decide(state, context);
    apply(accepted.changes());
    return CompletableFuture.completedStage(accepted.reply().apply(state));
  }

  private void apply(List<Change> changes) {
    state = state.apply(state.index() + 1, time.now(), changes).snapshot();
  }

  private CompletionStage<Diagnosis> diagnose() {
    checks++;
    List<String> quarantined = List.of("service web");
    HealthFacts facts = HealthFacts.of(time.now(), state, List.of(), List.of(), quarantined, false);
    return CompletableFuture.completedStage(HealthRules.diagnose(facts, state, Optional.empty()));
  }

  @Test
  void onlyTheLeaderChecksAndALastingProblemIsRecordedOnce() {
    var cluster = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known());
    apply(List.of(new Change.PutCluster(new Cluster("c", Meta.NONE, cluster.build()))));

    for (boolean leads : List.of(true, false, true)) {
      recorder.leading(leads);
      time.pass(Duration.ofSeconds(150));
    }

    assertEquals(4, checks);
    assertEquals(
        List.of("SetAside"),
        state.table(StoredKinds.EVENTS).stream()
            .map(stored -> stored.event().getProblem())
            .toList());
  }
}
