package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the generated simulations, each with cluster volumes. */
@ExtendWith(QuietLog.class)
class ClusterVolumeSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 100 : 3;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() {
    new SeedRange(SEEDS).assertAllPass(ClusterVolumeSimulationTest::features);
  }

  /** Half of the seeds give this secret to every service with a cluster volume. */
  @Test
  void taskStartsWithTheSecretThatTheGeneratorCreatesWithADriver() {
    ScriptGenerator generator =
        new ScriptGenerator(2, Set.of(Feature.MANAGER_MACHINES, Feature.CLUSTER_VOLUMES));
    String create =
        "swarm service create --name=db --secret=" + SimSecretDriver.SECRET + " db:0 serve";
    Simulation simulation = new Simulation(generator.setup());

    simulation.simulate(() -> {
      simulation.runLines(generator.opening());
      simulation.runLines(Script.of(create).lines());
    });

    assertTrue(simulation.history().startedTasks().findAny().isPresent());
  }

  static Set<Feature> features(long seed) {
    Set<Feature> features = Feature.draw(seed);
    features.removeAll(
        Set.of(Feature.ROLE_CHANGES, Feature.RESTORES, Feature.DRILL, Feature.OLD_LEVEL));
    features.add(Feature.MANAGER_MACHINES);
    // Other workloads take most of a run's time, so only a fifth of the seeds keep them.
    if (seed % 5 != 0) {
      features.removeAll(EnumSet.range(Feature.SERVICES, Feature.STACK_ROLLBACKS));
      features.removeAll(EnumSet.range(Feature.PUSHED_IMAGES, Feature.HOST_PATHS));
      features.removeAll(
          Set.of(Feature.CLIENTS, Feature.NETWORKS, Feature.FIXED_ADDRESSES, Feature.SCHEDULES));
    }
    Feature.addClusterVolumes(seed, features);
    return features;
  }
}
