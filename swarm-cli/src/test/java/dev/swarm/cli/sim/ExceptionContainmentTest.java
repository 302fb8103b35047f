package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.data.csi.ClusterVolumeController;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.orchestration.move.VolumeMoveController;
import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that an exception in the control loop is contained: other services converge, the leader
 * does not change, and the affected objects converge once the exception stops.
 */
@ExtendWith(QuietLog.class)
class ExceptionContainmentTest {
  private static final int SEEDS = TestSuite.FULL ? 6 : 2;

  static Stream<Named<Supplier<ExceptionInjector>>> everywhere() {
    return Stream.concat(
        Controllers.ALL.list().stream()
            // These runs move no volumes and have no cluster volumes, so two controllers are idle.
            .filter(controller -> !(controller instanceof ClusterVolumeController))
            .filter(controller -> !(controller instanceof VolumeMoveController))
            .map(controller ->
                Named.of(
                    controller.keys().getSimpleName(),
                    () -> ExceptionInjector.in(controller.keys()))),
        Stream.of(
            Named.of("decisions", ExceptionInjector::inDecisions),
            Named.of("apply", ExceptionInjector::inApply)));
  }

  @ParameterizedTest
  @MethodSource("everywhere")
  void injectedExceptionDoesNotAffectOtherServicesOrLeader(Supplier<ExceptionInjector> planting) {
    long thrown = 0;
    for (long seed = 1; seed <= SEEDS && (TestSuite.FULL || thrown <= SEEDS); seed++) {
      ExceptionInjector exceptionInjector = planting.get();
      // The services must not need the controller that fails for all of them.
      Set<Feature> features = EnumSet.of(Feature.SERVICES, Feature.NODE_UPDATES, Feature.NETWORKS);
      Feature.draw(seed).stream().filter(Feature::isFault).forEach(features::add);
      ScriptGenerator generator = new ScriptGenerator(seed, features);
      new Simulation(generator.setup())
          .with(exceptionInjector)
          .judgedBy(Set.of())
          .simulate(generator);
      thrown += exceptionInjector.thrown();
    }
    assertTrue(thrown > SEEDS, "it was run into: " + thrown);
  }
}
