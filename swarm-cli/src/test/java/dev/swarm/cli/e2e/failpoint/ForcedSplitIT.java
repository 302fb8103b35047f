package dev.swarm.cli.e2e.failpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.core.health.HealthReport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The other managers can keep a quorum beside a forced new cluster. */
@FullSuiteOnly
final class ForcedSplitIT {
  @Test
  void forcingAFollowerOfAQuorumDemotesTheOthersAndLosesNoWrite(@TempDir Path directory)
      throws InterruptedException {
    try (TrialSwarm swarm = new TrialSwarm(directory);
        Workload workload = new Workload(swarm)) {
      Operator operator = new Operator(swarm);
      Checks checks = new Checks(swarm, operator, workload);
      var _ = operator.init();
      Machine forced = operator.growTo(3);
      operator.growTo(4).crash();
      checks.awaitService();
      workload.start();
      workload.startWriting();

      operator.forceNewCluster(forced);

      checks.awaitRoles();
      checks.awaitService();
      workload.verify();
    }
  }

  @Test
  void majorityThatReturnsUnnoticedIsReportedOnBothSidesUntilTheRemedyEndsIt(
      @TempDir Path directory) {
    try (TrialSwarm swarm = new TrialSwarm(directory);
        Workload workload = new Workload(swarm)) {
      Operator operator = new Operator(swarm);
      Checks checks = new Checks(swarm, operator, workload);
      Machine forced = operator.init();
      List<Machine> former = List.of(operator.growTo(2), operator.growTo(3));
      checks.awaitRoles();
      former.forEach(Machine::crash);
      operator.forceNewCluster(forced);
      forced.crash();
      Operator.concurrently(former, operator::start);
      swarm.await("the former managers elect a leader", () -> workload.write(former.getFirst()));
      operator.start(forced);

      awaitReport(forced, "leads a second swarm", new HealthReport.Quorum(1, 1, 1));
      awaitReport(
          former.getFirst(),
          "manager m1 is in a forced new cluster",
          new HealthReport.Quorum(3, 2, 2));

      former.forEach(Machine::crash);
      for (Machine machine : former) {
        operator.start(machine);
        operator.awaitWorker(machine);
      }
      checks.awaitRoles();
      swarm.await(
          "health reports no split",
          () ->
              forced.node().health().problems().stream()
                  .noneMatch(problem -> problem.contains("second swarm")));
    }
  }

  private static void awaitReport(Machine asked, String words, HealthReport.Quorum quorum) {
    asked.swarm.await(
        asked + " reports the split",
        () -> {
          HealthReport report = asked.node().health();
          assertEquals(quorum, report.quorum());
          assertTrue(report.problems().getFirst().contains(words), report.problems()::toString);
          return true;
        });
  }
}
