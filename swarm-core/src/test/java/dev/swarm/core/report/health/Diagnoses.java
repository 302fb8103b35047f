package dev.swarm.core.report.health;

import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Diagnoses a test cluster as if it had one working manager. */
public final class Diagnoses {
  private Diagnoses() {}

  public static Diagnosis of(ClusterFixture cluster) {
    return check(cluster).diagnosis();
  }

  static HealthCheckResult check(ClusterFixture cluster) {
    return after(Optional.empty(), cluster);
  }

  static HealthCheckResult after(Optional<HealthCheckResult> previous, ClusterFixture cluster) {
    Snapshot state = cluster.snapshot();
    var works = new ManagerHealth.Trial(Duration.ZERO, "");
    var answer = new ManagerHealth.Answer(works, works, ManagerHealth.Disk.NONE);
    var manager = new ManagerHealth("m", "m", "", true, Optional.of(answer), "");
    HealthFacts facts =
        HealthFacts.of(
            cluster.now(),
            state,
            List.of(manager),
            NodeHealth.of(state, Map.of()),
            List.of(),
            false);
    return new HealthCheckResult(facts, HealthRules.diagnose(facts, state, previous));
  }
}
