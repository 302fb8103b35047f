package dev.swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterFeatureTest {
  @Test
  void featuresAreOrderedByLevel() {
    List<Integer> levels = Stream.of(ClusterFeature.values()).map(ClusterFeature::level).toList();

    assertEquals(levels.stream().sorted().toList(), levels);
    assertEquals(levels.getLast(), FeatureLevel.known());
  }
}
