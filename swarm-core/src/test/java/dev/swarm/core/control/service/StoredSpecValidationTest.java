package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a stored spec that breaks a newer rule can be updated while the offending field is
 * unchanged.
 */
class StoredSpecValidationTest {
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();

  static Stream<Named<Consumer<ServiceSpec.Builder>>> specsThatAreInvalidToday() {
    return Stream.of(
        Named.of("process with a port", s -> publish(process(s), 80)),
        Named.of("process with a memory limit", s -> limits(process(s)).setMemoryBytes(64 << 20)),
        Named.of("process with a CPU limit", s -> limits(process(s)).setNanoCpus(1_000_000_000)),
        Named.of(
            "process with a network",
            s -> process(s).getTaskBuilder().addNetworksBuilder().setTarget("bridge")),
        Named.of(
            "process with a log driver",
            s -> process(s).getTaskBuilder().getLogDriverBuilder().setName("none")),
        Named.of(
            "malformed label",
            s -> s.getAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "soon")),
        Named.of(
            "overlong constraint",
            s ->
                s.getTaskBuilder()
                    .getPlacementBuilder()
                    .addConstraints("node.id==" + "a".repeat(600))),
        Named.of("unnamed variable", s -> s.getTaskBuilder().getContainerBuilder().addEnv("=x")));
  }

  @ParameterizedTest
  @MethodSource("specsThatAreInvalidToday")
  void serviceWithInvalidStoredFieldAcceptsUpdatesOfOtherFields(
      Consumer<ServiceSpec.Builder> edit) {
    store(edit);
    controlApiFixture.reject(
        ServiceControl.create(
            ControlApiFixture.createRequest(ControlApiFixture.spec("copy", edit))));

    accept(s -> s.getReplicatedBuilder().setReplicas(0));
    accept(s -> s.getAnnotationsBuilder().putLabels("team", "db"));
    accept(s -> s.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==worker"));
    accept(s ->
        s.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(8 << 20));

    assertEquals(new ServiceMode.Replicated(0), controlApiFixture.service("old").mode());
  }

  @Test
  void updateThatSetsNewInvalidValueIsRejected() {
    store(s -> limits(publish(process(s), 80)).setMemoryBytes(64 << 20));

    reject("does not support resource limits", s -> limits(s).setMemoryBytes(128 << 20));
    reject("does not support resource limits", s -> limits(s).setNanoCpus(1_000_000_000));
    reject("target=81", s -> publish(s, 81));
    reject("number of replicas", s -> s.getReplicatedBuilder().setReplicas(-1));
  }

  @Test
  void invalidStoredFieldsCanBeRemovedOneAtATimeButNotAddedAgain() {
    store(s -> limits(publish(process(s), 80)).setMemoryBytes(64 << 20));

    accept(s -> limits(s).clearMemoryBytes());
    accept(ServiceSpec.Builder::clearEndpoint);

    reject("target=80", s -> publish(s, 80));
  }

  @Test
  void switchingServiceFromContainerToHostProcessRevalidatesUnchangedPorts() {
    store(s -> publish(s, 80));

    reject("the process runtime does not forward ports", StoredSpecValidationTest::process);
  }

  /** Stores a spec without validation, as an earlier release with fewer rules did. */
  private void store(Consumer<ServiceSpec.Builder> edit) {
    controlApiFixture.addIngress();
    ServiceSpec spec = ControlApiFixture.spec("old", edit);
    controlApiFixture.apply(
        new Change.PutService(
            Service.create(new ServiceId("old"), spec, Endpoint.getDefaultInstance(), 1)));
  }

  private void accept(Consumer<ServiceSpec.Builder> edit) {
    controlApiFixture.accept(ServiceControl.update(controlApiFixture.updateRequest("old", edit)));
  }

  private void reject(String cause, Consumer<ServiceSpec.Builder> edit) {
    String message =
        controlApiFixture
            .reject(ServiceControl.update(controlApiFixture.updateRequest("old", edit)))
            .message();
    assertTrue(message.contains(cause), message);
  }

  private static ServiceSpec.Builder process(ServiceSpec.Builder spec) {
    spec.getTaskBuilder()
        .getGenericBuilder()
        .setKind("process")
        .setPayload(Any.newBuilder().setTypeUrl("t/dev.swarm.v1.ProcessSpec"));
    return spec;
  }

  private static ServiceSpec.Builder publish(ServiceSpec.Builder spec, int port) {
    spec.getEndpointBuilder().addPorts(ControlApiFixture.port(port, port));
    return spec;
  }

  private static Resources.Builder limits(ServiceSpec.Builder spec) {
    return spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder();
  }
}
