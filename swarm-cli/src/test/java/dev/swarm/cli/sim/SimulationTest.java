package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Runs many seeded cluster simulations in parallel, and lists all that fail. {@code -Dsim.seed=N}
 * runs one seed, {@code -Dsim.notes=N} shows N trace events, {@code -Dsim.seeds=N} sets the number
 * of runs, and {@code -Dsim.first=N} sets the first seed.
 */
class SimulationTest {
  /** Outside CI, the build runs a fifth of the simulations. */
  private static final int ONE_IN = System.getenv("CI") == null ? 5 : 1;

  private static final int SEEDS = 500 / ONE_IN;

  /** The linearizability test uses the number of seeds divided by this. */
  private static final int WITH_CLIENTS_ONE_IN = 5;

  private static final int STATEFUL_SEEDS = 100 / ONE_IN;
  private static final int VOLUME_SEEDS = 40 / ONE_IN;
  private static final int DRAIN_SEEDS = 30 / ONE_IN;
  private static final int CANARY_SEEDS = 30 / ONE_IN;
  private static final int DEPLOY_SEEDS = 20 / ONE_IN;

  /** An injected bug must be detected within this many runs. */
  private static final int SEEDS_PER_BUG = 80;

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

  @Test
  void clusterKeepsInvariantsAndConvergesUnderRandomFaults() {
    runAll(SEEDS, Simulation::new);
  }

  @Test
  void concurrentClientRequestsAreLinearizable() {
    runAll(SEEDS / WITH_CLIENTS_ONE_IN, Simulation::withClients);
  }

  @Test
  void statefulServiceInvariantsHoldDuringFailover() {
    runAll(STATEFUL_SEEDS, Simulation::stateful);
  }

  @Test
  void tasksKeepTheirDataUnderEveryKindOfRequest() {
    runAll(VOLUME_SEEDS, Simulation::withVolumeRequests);
  }

  @Test
  void drainsAndMovesSurviveLeaderChanges() {
    runAll(DRAIN_SEEDS, Simulation::withDrains);
  }

  @Test
  void concurrentDeploysSurviveLeaderChangesAndLostClients() {
    runAll(DEPLOY_SEEDS, Simulation::withDeploys);
  }

  @Test
  void canariesKeepTheSplitUntilPromotion() {
    runAll(CANARY_SEEDS, Simulation::withCanaries);
  }

  private static void runAll(int seeds, LongFunction<Simulation> worlds) {
    Long only = Long.getLong("sim.seed");
    if (only != null) {
      worlds.apply(only).simulate();
      return;
    }
    long first = Long.getLong("sim.first", 1);
    List<AssertionError> failures =
        LongStream.range(first, first + Integer.getInteger("sim.seeds", seeds))
            .parallel()
            .mapToObj(seed -> failureOf(worlds.apply(seed)))
            .flatMap(Optional::stream)
            .toList();
    if (!failures.isEmpty()) {
      throw all(failures);
    }
  }

  private static Optional<AssertionError> failureOf(Simulation simulation) {
    try {
      simulation.simulate();
      return Optional.empty();
    } catch (AssertionError failure) {
      System.out.println(headOf(failure)); // print now, in case the test run is aborted
      return Optional.of(failure);
    }
  }

  private static AssertionError all(List<AssertionError> failures) {
    String heads =
        failures.stream().map(SimulationTest::headOf).collect(Collectors.joining("\n", "", "\n"));
    return new AssertionError(
        "%d worlds failed:%n%s%n%s"
            .formatted(failures.size(), heads, failures.getFirst().getMessage()),
        failures.getFirst());
  }

  private static String headOf(AssertionError failure) {
    return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
  }

  @Test
  void caRotationCompletesIfLeaderDiesWhileNodesRenew() {
    new Simulation(52434).simulate();
  }

  @Test
  void sameSeedProducesSameTrace() {
    for (long seed = 1; seed <= 5; seed++) {
      assertEquals(new Simulation(seed).simulate(), new Simulation(seed).simulate());
    }
    assertNotEquals(new Simulation(1).simulate(), new Simulation(2).simulate());
  }

  @ParameterizedTest
  @EnumSource(InjectedBug.class)
  void simulationDetectsInjectedBug(InjectedBug injectedBug) {
    boolean found = false;
    for (int tried = 0; tried < SEEDS_PER_BUG && !found; tried++) {
      long seed = (injectedBug.firstSeed() - 1L + tried) % SEEDS_PER_BUG + 1;
      try {
        injectedBug.newSimulation(seed).simulate();
      } catch (AssertionError caught) {
        found = headOf(caught).contains(injectedBug.violation());
      }
      if (found && tried > 0) {
        System.out.println(injectedBug + " is found by seed " + seed);
      }
    }
    assertTrue(found, injectedBug + " was not found");
  }
}
