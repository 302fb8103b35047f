package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.swarm.testing.TestSuite;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the generated simulations, each with engines that stop and hang. */
@ExtendWith(QuietLog.class)
class EngineOutageSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 100 : 3;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() {
    new SeedRange(SEEDS).assertAllPass(EngineOutageSimulationTest::features);
  }

  @Test
  void taskThatOutlivesItsEngineAndTheDaemonStaysInLoadBalancing() {
    Script script =
        Script.of(
            """
            cluster --seed=1 --workers=1 --networks
            swarm service create --name=db --network=front db:0 serve
            idle
            fault stop-engine --live-restore --for=40s host-0
            sleep 1s
            fault crash --for=2s host-0
            """);
    assertDoesNotThrow(() -> new Simulation(script.setup()).simulate(script));
  }

  static Set<Feature> features(long seed) {
    Set<Feature> features = Feature.draw(seed);
    features.remove(Feature.DRILL);
    features.add(Feature.ENGINE_OUTAGES);
    return features;
  }
}
