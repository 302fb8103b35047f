package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testing.TestSuite;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the generated simulations, each with engines that stop and hang. */
@ExtendWith(QuietLog.class)
class EngineOutageSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 100 : 5;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() {
    long first = Long.getLong("sim.first", 1);
    assertEquals(
        List.of(),
        LongStream.range(first, first + Integer.getInteger("sim.seeds", SEEDS))
            .parallel()
            .mapToObj(EngineOutageSimulationTest::run)
            .flatMap(Optional::stream)
            .map(failure -> failure.shrink(Simulation.ENFORCED).getMessage())
            .toList());
  }

  private static Optional<SimulationFailure> run(long seed) {
    Set<Feature> features = Feature.draw(seed);
    features.remove(Feature.DRILL);
    features.add(Feature.ENGINE_OUTAGES);
    ScriptGenerator generator = new ScriptGenerator(seed, features);
    return SimulationFailure.of(() -> new Simulation(generator.setup()).simulate(generator));
  }
}
