package dev.swarm.cli.sim;

import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs generated simulations in which services with data meet drains, constraints and lost nodes.
 */
@ExtendWith(QuietLog.class)
class DataSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 200 : 6;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() {
    new SeedRange(SEEDS).assertAllPass(DataSimulationTest::features);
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
