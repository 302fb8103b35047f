package dev.swarm.core.control;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.ServiceSpec;
import org.junit.jupiter.api.Test;

class GenericTaskFilesTest {
  @Test
  void secretsOfACustomRuntimeNeedFeatureLevel7() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getGenericBuilder().setKind("demo").addSecretsBuilder().setSecretId("id");

    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(6, 5);

    String message = References.check(spec.build(), cluster.snapshot()).orElseThrow().message();

    assertTrue(message.contains("requires feature level 7"), message);
  }
}
