package dev.swarm.cli.sim;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(QuietLog.class)
class ScheduleSimulationTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void yearOfSchedulesKeepsInvariantsUnderRandomFaults(long seed) {
    ScheduleWorkload.simulate(Long.getLong("sim.first", 0) + seed);
  }
}
