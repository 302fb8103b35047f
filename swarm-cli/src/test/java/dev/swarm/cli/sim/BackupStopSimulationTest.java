package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Injects a fault into a first backup that stops a task. The task must run again with its data. */
@ExtendWith(QuietLog.class)
class BackupStopSimulationTest {
  private final Simulation simulation =
      new Simulation(Script.of("cluster --seed=1 --managers=3 --workers=1").setup());

  @ParameterizedTest
  @CsvSource({
    "leader, succeeded",
    "daemon, succeeded",
    "upload, the store is unreachable",
    "trial, the trial restore failed",
    "cancel, incomplete"
  })
  void faultCostsAtMostTheVolume(String fault, String outcome) {
    simulation.simulate(() -> {
      simulation.repository().fails = _ -> false;
      Script.of(
              """
              cluster
              swarm service create --name=db --mount=target=/data,source=data,volume-label=dev.swarm.volume.backup=stop db:0 serve
              idle
              """)
          .steps()
          .forEach(new ScriptRunner(simulation)::run);
      simulation.start("swarm backup enable s3:https://store/bucket");
      await(this::isHeld);
      switch (fault) {
        case "leader" -> simulation.start("fault crash --for=20s " + simulation.raft().leaderId());
        case "daemon" -> simulation.start("fault crash --for=1s host-0");
        case "upload" -> simulation.repository().fails = _ -> isHeld();
        case "trial" ->
            simulation.repository().fails =
                _ -> !isHeld() && operation().getPhase() == Phase.SAVING_VOLUMES;
        default -> simulation.start("swarm volume move --cancel data");
      }
      await(() -> operation().getPhase() == Phase.DONE);
      assertTrue(operation().getMessage().contains(outcome), operation().getMessage());
      assertEquals(!outcome.equals("succeeded"), operation().getIncomplete());
      assertFalse(isHeld());
    });
  }

  private boolean isHeld() {
    return VolumeOperations.all(simulation.invariants().newest()).findAny().isPresent();
  }

  private BackupOperation operation() {
    return BackupReport.status(simulation.invariants().newest(), "").getOperation();
  }

  private void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertTrue(simulation.elapsed().toMinutes() < 3, () -> operation().toString());
      simulation.runFor(Duration.ofMillis(5));
    }
  }
}
