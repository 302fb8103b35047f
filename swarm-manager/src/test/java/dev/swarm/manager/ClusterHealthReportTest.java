package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.HealthReport;
import dev.swarm.core.health.HealthReport.Quorum;
import dev.swarm.core.health.HealthReport.Status;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.manager.LoopbackCluster.Machine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterHealthReportTest {
  @Test
  void healthReportShowsReducedQuorumWhenManagersStop(@TempDir Path directory) throws Exception {
    try (LoopbackCluster swarm = new LoopbackCluster(directory)) {
      Machine first = swarm.bootstrap("m1");
      Machine second = swarm.join("m2");
      Machine third = swarm.join("m3");
      swarm.promote(second);
      swarm.promote(third);
      for (Machine asked : List.of(first, second, third)) {
        LoopbackCluster.until(() -> {
          HealthCheckResult check = check(asked);
          return check.report().quorum().equals(new Quorum(3, 3, 2))
              && check.facts().leaderHeard()
              && check.facts().managers().stream().allMatch(ManagerHealth::serves);
        });
      }
      ManagerHealth.Answer answer =
          check(second).facts().managers().getFirst().answer().orElseThrow();
      assertTrue(answer.disk().freeBytes() > 0 && answer.disk().logBytes() > 0, answer.toString());

      swarm.stop(third);
      LoopbackCluster.until(
          () -> check(first).facts().managers().stream().anyMatch(ManagerHealth::serves));
      HealthReport degraded = health(first);
      assertEquals(new Quorum(3, 2, 2), degraded.quorum());
      assertNotEquals(Status.NO_QUORUM, degraded.status());

      swarm.stop(second);
      HealthReport alone = health(first);
      assertEquals(new Quorum(3, 1, 2), alone.quorum());
      assertEquals(Status.NO_QUORUM, alone.status());
      assertEquals(alone, first.running().lastHealth().orElseThrow());
    }
  }

  private static HealthReport health(Machine asked) {
    return LoopbackCluster.done(asked.running().health());
  }

  private static HealthCheckResult check(Machine asked) {
    return LoopbackCluster.done(asked.running().checkHealth());
  }
}
