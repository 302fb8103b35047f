package dev.swarm.core.model.spec;

import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;

import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpecDifferencesTest {
  @Test
  void onlyNumbersAndTheImageAreQuoted() {
    ServiceSpec after =
        with(
            image(replicated("web", 3), "web:2"),
            spec ->
                spec.getTaskBuilder()
                    .setForceUpdate(1)
                    .getContainerBuilder()
                    .addEnv("PASSWORD=secret"));
    assertEquals(
        List.of("image web:1 → web:2", "env", "replicas 2 → 3"),
        SpecDifferences.of(image(replicated("web", 2), "web:1"), after));
  }
}
