package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests for memory leaks: after a long simulation with faults, once all services are removed, the
 * collections of managers and agents must not have grown. {@code -Dsim.soak=PT1H} sets the length.
 */
class SoakTest {
  /** The warm-up time, after which caches are full. */
  private static final Duration WARM_UP = Duration.ofMinutes(4);

  /** The tolerated growth, for transient items such as a timer or a restarting session. */
  private static final int SLACK = 12;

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

  @ParameterizedTest
  @ValueSource(longs = 2)
  void collectionsDoNotGrowDuringLongSimulation(long seed) {
    Duration length = Duration.parse(System.getProperty("sim.soak", "PT10M"));
    List<Map<String, Integer>> held = Simulation.forSoak(seed).soak(List.of(WARM_UP, length));
    Map<String, Integer> first = held.getFirst();
    for (String part : List.of("manager.loop", "manager.dispatcher", "core.store", "worker.task")) {
      assertTrue(first.keySet().stream().anyMatch(f -> f.startsWith("dev.swarm." + part)), part);
    }
    assertEquals(List.of(), CollectionSizeScanner.grown(first, held.getLast(), SLACK));
  }
}
