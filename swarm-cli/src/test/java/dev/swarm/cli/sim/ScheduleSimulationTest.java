package dev.swarm.cli.sim;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleSimulationTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void yearOfSchedulesKeepsInvariantsUnderRandomFaults(long seed) {
    Simulation.withSchedules(Long.getLong("sim.first", 0) + seed).simulate();
  }
}
