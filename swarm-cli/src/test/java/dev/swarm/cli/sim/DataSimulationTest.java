package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs generated simulations in which services with data meet drains, constraints and lost nodes.
 */
@ExtendWith(QuietLog.class)
class DataSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 200 : 10;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() {
    long first = Long.getLong("sim.first", 1);
    assertEquals(
        List.of(),
        LongStream.range(first, first + Integer.getInteger("sim.seeds", SEEDS))
            .parallel()
            .mapToObj(DataSimulationTest::run)
            .flatMap(Optional::stream)
            .map(SimulationFailure::getMessage)
            .toList());
  }

  private static Optional<SimulationFailure> run(long seed) {
    ScriptGenerator generator = new ScriptGenerator(seed, features(seed));
    return SimulationFailure.of(() -> new Simulation(generator.setup()).simulate(generator));
  }

  static Set<Feature> features(long seed) {
    Set<Feature> features = Feature.draw(seed);
    // These take most of a run's time, or do not concern data.
    features.removeAll(
        EnumSet.of(
            Feature.CLIENTS,
            Feature.NETWORKS,
            Feature.FIXED_ADDRESSES,
            Feature.SCHEDULES,
            Feature.ALERTS,
            Feature.CLUSTER_VOLUMES,
            Feature.FLAKY_DRIVERS));
    features.addAll(
        EnumSet.of(
            Feature.SERVICES,
            Feature.VOLUMES,
            Feature.PLACEMENT,
            Feature.NODE_UPDATES,
            Feature.DRAINS));
    features.add(
        SimRandom.of(seed + 12)
            .split()
            .of(List.of(Feature.PARTITIONS, Feature.LONG_POWER_LOSSES, Feature.REPLACED_MACHINES)));
    return features;
  }
}
