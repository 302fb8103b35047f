package dev.swarm.cli.sim;

import dev.swarm.testing.TestSuite;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@ExtendWith(QuietLog.class)
class ScheduleSimulationTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSuite.FULL ? 2 : 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void yearOfSchedulesKeepsInvariantsUnderRandomFaults(long seed) {
    ScheduleWorkload.simulate(Long.getLong("sim.first", 0) + seed);
  }
}
