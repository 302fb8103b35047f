package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.backup.BackupReport;
import dev.swarm.core.move.VolumeOperations;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Injects a fault into one phase. The simulation then checks that the writer runs with its data.
 */
@ExtendWith(QuietLog.class)
class BackupSimulationTest {
  private final Simulation simulation =
      new Simulation(Script.of("cluster --seed=1 --managers=3 --workers=1").setup());

  @ParameterizedTest
  @CsvSource({
    "backup run, SAVING_VOLUMES, store, FAILED",
    "backup run, SAVING_VOLUMES, daemon, DONE",
    "backup run, SAVING_VOLUMES, leader, DONE",
    "backup run, SAVING_STATE, store, FAILED",
    "backup run, SAVING_STATE, leader, DONE",
    "volume restore data, INSTALLING, store, FAILED",
    "volume restore data, INSTALLING, daemon, DONE",
    "volume restore data, INSTALLING, leader, DONE"
  })
  void operationEndsTruthfullyAndReleasesTheWriter(
      String command, Phase phase, String fault, Phase outcome) {
    simulation.simulate(
        () -> {
          enable();
          simulation.start("swarm " + command);
          await(phase);
          switch (fault) {
            case "store" -> simulation.repository().fails = _ -> operation().getPhase() == phase;
            case "daemon" -> simulation.start("fault crash --for=1s host-0");
            default -> simulation.start("fault crash --for=20s " + simulation.raft().leaderId());
          }
          await(outcome);
          assertEquals(0, VolumeOperations.all(simulation.invariants().newest()).count());
        });
  }

  @Test
  void restoredSwarmBacksUpInANewRepository() {
    simulation.simulate(
        () -> {
          enable();
          run("swarm backup\nswarm restore\nidle\nswarm restore --finish\nidle");
          simulation.start("swarm backup enable s3:https://store/second");
          await(Phase.SAVING_VOLUMES);
          await(Phase.DONE);
        });
  }

  private void enable() {
    simulation.repository().fails = _ -> false;
    run(
        """
        swarm service create --name=db --mount=target=/data,source=data db:0 serve
        idle
        swarm backup enable s3:https://store/bucket
        """);
    await(Phase.DONE);
  }

  private void run(String lines) {
    Script.of("cluster\n" + lines).steps().forEach(new ScriptRunner(simulation)::run);
  }

  private BackupOperation operation() {
    return BackupReport.status(simulation.invariants().newest(), "").getOperation();
  }

  private void await(Phase phase) {
    while (operation().getPhase() != phase) {
      assertTrue(simulation.elapsed().toMinutes() < 3, () -> phase + " is missing: " + operation());
      simulation.runFor(Duration.ofMillis(5));
    }
  }
}
