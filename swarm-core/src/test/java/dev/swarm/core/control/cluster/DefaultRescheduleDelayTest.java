package dev.swarm.core.control.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ClusterSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultRescheduleDelayTest {
  @ParameterizedTest
  @CsvSource({"never,''", "10m,''", "soon,must be never"})
  void valueMustBeValid(String value, String error) {
    Cluster old =
        new Cluster(
            "id",
            Meta.NONE,
            docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known()).build());
    ClusterSpec.Builder spec = ClusterSpec.newBuilder();
    spec.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, value);
    String message =
        ClusterSpecValidator.checkAgainst(old, spec.build()).map(Rejection::message).orElse("");
    assertEquals(error.isEmpty(), message.isEmpty(), message);
    assertTrue(message.contains(error), message);
  }
}
