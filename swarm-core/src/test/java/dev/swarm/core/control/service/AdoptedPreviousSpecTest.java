package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdoptedPreviousSpecTest {
  private final ControlApiFixture api = new ControlApiFixture();

  private Optional<ServiceSpec> previousAfterUnpinningWith(ServiceSpec previous) {
    api.create(ServiceSpecFixtures.constraint(ControlApiFixture.spec("web"), "node.labels.pin==a"));
    var request = api.updateRequest("web", spec -> spec.getTaskBuilder().clearPlacement());
    api.accept(ServiceControl.update(request.toBuilder().setPreviousSpec(previous).build()));
    return api.service("web").previous();
  }

  @Test
  void specFromBeforeTheAdoptionBecomesTheRollbackTarget() {
    ServiceSpec older = ServiceSpecFixtures.image(ControlApiFixture.spec("web"), "older");
    assertEquals(Optional.of(older), previousAfterUnpinningWith(older));
  }

  @Test
  void serviceThatHadNoPreviousSpecGetsNone() {
    assertEquals(Optional.empty(), previousAfterUnpinningWith(ServiceSpec.getDefaultInstance()));
  }

  @Test
  void invalidPreviousSpecIsDropped() {
    assertEquals(
        Optional.empty(),
        previousAfterUnpinningWith(
            ServiceSpecFixtures.constraint(ControlApiFixture.spec("web"), "nonsense")));
  }
}
