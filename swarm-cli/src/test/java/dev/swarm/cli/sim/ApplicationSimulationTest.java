package dev.swarm.cli.sim;

import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades and rolls back an application during the faults that each seed draws. */
@ExtendWith(QuietLog.class)
class ApplicationSimulationTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("sim.seeds", TestSuite.FULL ? 40 : 5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void copiesGetNoNewerTaskAndRunTheirDeclarationOnceTheyAgree(long seed) {
    Set<Feature> features = EnumSet.of(Feature.APPLICATIONS);
    Feature.draw(seed).stream().filter(Feature::isFault).forEach(features::add);
    ScriptGenerator generator = new ScriptGenerator(seed, features);
    new Simulation(generator.setup()).simulate(generator);
  }
}
