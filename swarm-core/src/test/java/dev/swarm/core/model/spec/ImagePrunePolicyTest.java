package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import docker.swarmkit.v1.Annotations;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagePrunePolicyTest {
  @ParameterizedTest
  @CsvSource({
    "off, off, 9999, 100, 100, false",
    "off, 24h, 23, 100, 100, false",
    "off, 24h, 24, 0, 0, true",
    "85, off, 9999, 84, 84, false",
    "85%, off, 0, 85, 85, true",
    "85, off, 0, 85, 81, true",
    "85, off, 0, 85, 80, false",
    "85, 24h, 24, 85, 10, true",
    "1, off, 0, 0, 0, false",
    "0, 0s, 9999, 100, 100, false"
  })
  void imageIsRemovedByAgeOrUntilTheDiskIsWellBelowTheThreshold(
      String threshold, String after, int hours, int start, int now, boolean removed) {
    Annotations.Builder labels = Annotations.newBuilder();
    Setting.THRESHOLD.apply(threshold, labels);
    Setting.AFTER.apply(after, labels);
    assertEquals(
        removed, ImagePrunePolicy.of(labels.build()).removes(Duration.ofHours(hours), start, now));
  }
}
