package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostnameWarningTest {
  @ParameterizedTest
  @CsvSource({"web, 2, true", "web, 1, false", "other, 2, false"})
  void hostnameThatHidesOtherReplicasIsReported(String hostname, int replicas, boolean warns) {
    ServiceSpec.Builder spec =
        ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("web", replicas), "back")
            .toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setHostname(hostname);
    Service service =
        Service.create(new ServiceId("web"), spec.build(), Endpoint.getDefaultInstance(), 1);
    assertEquals(
        warns,
        ServiceWarnings.of(Snapshot.EMPTY, service).toString().contains("use another hostname"));
  }
}
