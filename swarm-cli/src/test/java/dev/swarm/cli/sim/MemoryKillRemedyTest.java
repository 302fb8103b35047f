package dev.swarm.cli.sim;

import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.report.health.ProblemKind;
import org.junit.jupiter.api.Test;

/** Follows the remedy for a task that was killed for lack of memory. */
class MemoryKillRemedyTest extends SimRemedyScenario {
  @Test
  @Repairs(ProblemKind.TASK_OUT_OF_MEMORY)
  void higherLimitEndsTheProblem() {
    simulate(
        "",
        () -> {
          run("swarm service create --name=web web:0 hog &");
          repair(remedy -> remedy.with("SIZE", "1g").run());
        });
  }
}
