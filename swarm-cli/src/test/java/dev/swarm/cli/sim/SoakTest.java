package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests for memory leaks: after a long simulation with faults, once all services are removed, the
 * collections of managers and agents must not have grown. {@code -Dsim.soak=PT1H} sets the length.
 */
@ExtendWith(QuietLog.class)
class SoakTest {
  /** The warm-up time, after which caches are full. */
  private static final Duration WARM_UP = Duration.ofMinutes(4);

  /** The tolerated growth, for transient items such as a timer or a restarting session. */
  private static final int SLACK = 12;

  @ParameterizedTest
  @ValueSource(longs = 2)
  void collectionsDoNotGrowDuringLongSimulation(long seed) {
    Duration length = Duration.parse(System.getProperty("sim.soak", "PT10M"));
    // Secrets, volumes and deploys stay after their services, so their number would grow.
    Set<Feature> features =
        EnumSet.of(
            Feature.SERVICES,
            Feature.NODE_UPDATES,
            Feature.DRAINS,
            Feature.TASK_MOVES,
            Feature.JOBS,
            Feature.PLACEMENT,
            Feature.NETWORKS,
            Feature.ROLE_CHANGES);
    Stream.of(Feature.values()).filter(Feature::isFault).forEach(features::add);
    ScriptGenerator generator = new ScriptGenerator(seed, features);
    Simulation simulation = new Simulation(generator.setup());
    List<Map<String, Integer>> held = new ArrayList<>();
    simulation.simulate(() ->
        Stream.of(WARM_UP, length).forEach(span -> held.add(simulation.soak(generator, span))));
    Map<String, Integer> first = held.getFirst();
    for (String part :
        List.of("manager.loop", "manager.dispatcher", "core.store", "worker.agent.task")) {
      assertTrue(first.keySet().stream().anyMatch(f -> f.startsWith("dev.swarm." + part)), part);
    }
    // A node keeps its last 16 failures. A replaced machine has none, even after the warm-up.
    first.put(
        "dev.swarm.core.store.NodeTasks.failures",
        16 * generator.setup().workers() * generator.setup().managers());
    assertEquals(List.of(), CollectionSizeScanner.grown(first, held.getLast(), SLACK));
  }
}
