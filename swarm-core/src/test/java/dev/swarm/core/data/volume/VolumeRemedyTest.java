package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeRemedyTest {
  private static final String PROBLEM = "waiting for node a, whose move failed: tar: disk full";

  @Test
  void everyRemedyIsFoundAgain() {
    for (VolumeRemedy remedy : VolumeRemedy.values()) {
      String suffix = remedy.suffix("data", "a");
      assertEquals(
          Optional.of(new VolumeRemedy.Split(PROBLEM, suffix.substring(2))),
          VolumeRemedy.split(PROBLEM + suffix));
    }
  }

  @Test
  void quotedErrorIsNotARemedy() {
    assertEquals(Optional.empty(), VolumeRemedy.split(PROBLEM));
  }
}
