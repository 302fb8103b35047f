package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a deployer learns where a label belongs, instead of how to get a useless grant. */
class MisplacedLabelTest {
  private final DeployerFixture shop = new DeployerFixture();

  @ParameterizedTest
  @CsvSource({
    "true, dev.swarm.schedule, set it on the service (deploy.labels",
    "true, dev.swarm.reschedule-after, set it on the service (deploy.labels",
    "true, dev.swarm.shedule, did you mean dev.swarm.schedule on the service",
    "false, dev.swarm.shedule, did you mean dev.swarm.schedule?",
    "false, dev.swarm.image-push-limit, set it on the swarm"
  })
  void misplacedOrMisspelledLabelIsCorrected(boolean onContainers, String key, String remedy) {
    ServiceSpec spec =
        web(service -> {
          if (onContainers) {
            service.getTaskBuilder().getContainerBuilder().putLabels(key, "x");
          } else {
            service.getAnnotationsBuilder().putLabels(key, "x");
          }
        });

    Rejection rejection = shop.api.reject(DEPLOYER.guard(create(spec)));

    assertEquals(Rejection.Kind.INVALID, rejection.kind());
    assertTrue(rejection.message().contains(remedy), rejection::message);
  }
}
