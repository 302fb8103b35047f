package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.move.VolumeMoveController;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Tests that an exception in the control loop is contained: other services converge, the leader
 * does not change, and the affected objects converge once the exception stops.
 */
class ExceptionContainmentTest {
  private static final int SEEDS = 6;
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.swarm");
  private static Level levelBefore = Level.WARN;

  @BeforeAll
  static void silence() {
    levelBefore = LOG.getEffectiveLevel();
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void speak() {
    LOG.setLevel(levelBefore);
  }

  static Stream<Named<Supplier<ExceptionInjector>>> everywhere() {
    return Stream.concat(
        Controllers.ALL.list().stream()
            // Simulated nodes cannot transfer volumes, so that controller never has work.
            .filter(controller -> !(controller instanceof VolumeMoveController))
            .map(
                controller ->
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
    for (long seed = 1; seed <= SEEDS; seed++) {
      ExceptionInjector exceptionInjector = planting.get();
      new Simulation(seed, exceptionInjector).simulate();
      thrown += exceptionInjector.thrown();
    }
    assertTrue(thrown > SEEDS, "it was run into: " + thrown);
  }
}
