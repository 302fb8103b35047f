package dev.swarm.cli.e2e.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs every case of {@link FleetBenchmark} at a tiny size. Each step verifies its own outcome;
 * these tests add that the agents saw the work, and make no assertion on time.
 */
@NeedsHosts
@Tag("alone") // the load of another test could delay heartbeats until nodes are marked Down
@FullSuiteOnly
final class FleetIT {
  private static final int AGENTS = 4;
  private static final int TASKS = 12;
  private static final int SERVICES = 6;
  private static final int SCALE_FACTOR = 2;

  /** Enough that no service crashes more than three times, because its restart delay doubles. */
  private static final int PROJECTS = 23;

  @Test
  void daemonAndDockerEngineCompleteTheSameLoad() throws Exception {
    List<RunResult> runs =
        run(FleetCase.COMPARE, FleetStep.IDLE, FleetStep.LIST, FleetStep.UPDATE, FleetStep.RESTART);

    assertEquals(2, runs.size());
    for (RunResult run : runs) {
      assertAllTasksWereReplaced(run);
      assertTrue(run.step(FleetStep.RESTART).orElseThrow().sessionsLost() >= AGENTS, run::toString);
    }
    String report = Files.readString(output(FleetCase.COMPARE).resolve("report.txt"));
    assertEquals(7, report.lines().filter(line -> line.contains("<=")).count(), report);
  }

  @Test
  void scaledFleetRunsProportionallyMoreTasks() throws Exception {
    RunResult scaled =
        run(FleetCase.SCALE, FleetStep.IDLE, FleetStep.TASKS, FleetStep.HOLD).getLast();

    assertEquals(SCALE_FACTOR * AGENTS, scaled.load().agents());
    assertTrue(
        scaled.step(FleetStep.TASKS).orElseThrow().tasksStarted() >= SCALE_FACTOR * TASKS,
        scaled::toString);
  }

  @Test
  void newLeaderTakesOverTheAgentsAndDetectsAFailedOne() throws Exception {
    RunResult run = run(FleetCase.FAILOVER, FleetStep.FAILOVER, FleetStep.DETECT).getFirst();

    assertTrue(run.step(FleetStep.FAILOVER).orElseThrow().sessionsLost() >= AGENTS, run::toString);
    assertTrue(run.step(FleetStep.DETECT).isPresent(), run::toString);
  }

  @Test
  void updateOnAnOverlayReplacesEveryTask() throws Exception {
    assertAllTasksWereReplaced(run(FleetCase.OVERLAY, FleetStep.UPDATE).getFirst());
  }

  @Test
  void updateOfManyServicesReplacesEveryTask() throws Exception {
    assertAllTasksWereReplaced(run(FleetCase.SERVICES, FleetStep.UPDATE).getFirst());
  }

  @Test
  void projectsAreServedAndTheirFailedTasksAreReplaced() throws Exception {
    List<RunResult> runs = run(FleetCase.PROJECTS, FleetStep.CRASH);

    assertEquals(SCALE_FACTOR * PROJECTS, runs.getLast().load().services());
    for (RunResult run : runs) {
      assertEquals(
          FleetRun.CRASHES_PER_SAMPLE, run.step(FleetStep.CRASH).orElseThrow().tasksStarted());
    }
  }

  private static void assertAllTasksWereReplaced(RunResult run) {
    StepResult update = run.step(FleetStep.UPDATE).orElseThrow();
    assertTrue(update.tasksStarted() >= TASKS && update.tasksStopped() >= TASKS, run::toString);
  }

  private static List<RunResult> run(FleetCase fleetCase, FleetStep... steps) throws Exception {
    FleetSettings settings =
        new FleetSettings(
            AGENTS,
            TASKS,
            /* parallelism= */ TASKS / 2,
            SERVICES,
            PROJECTS,
            SCALE_FACTOR,
            /* concurrentJoins= */ AGENTS,
            /* rounds= */ 1,
            /* other= */ Optional.empty(),
            Set.of(steps),
            /* docker= */ true,
            /* idle= */ Duration.ofMillis(100),
            /* hold= */ Duration.ofMillis(100),
            /* observation= */ Duration.ZERO,
            /* stateDelay= */ Duration.ofMillis(5),
            /* limit= */ Duration.ofMinutes(2),
            /* javaOptions= */ "",
            /* profile= */ false,
            output(fleetCase));
    return fleetCase.run(settings, new FleetReport(settings.output()));
  }

  private static Path output(FleetCase fleetCase) {
    return Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
        .resolve("fleet-reports")
        .resolve(fleetCase.name().toLowerCase(Locale.ROOT));
  }
}
