package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.RemoveServiceRequest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HeldVolumesTest extends MarkedVolumeScenario {
  private static final Set<String> DATA = Set.of("data");

  @Test
  void volumeIsHeldWhileAServiceMountsIt() {
    report(a, Map.of("data", WRITTEN, "unused", VolumeMark.newBuilder().setDataId(8).build()));
    assertEquals(Map.of(a, DATA), HeldVolumes.byNode(cluster.snapshot()));

    cluster.submit(replicas(DB, 0));
    assertEquals(Map.of(a, DATA), HeldVolumes.byNode(cluster.snapshot()));

    cluster.accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service("db").id().value()).build()));
    cluster.settle();
    cluster.run();
    assertEquals(Map.of(), HeldVolumes.byNode(cluster.snapshot()));
  }

  @Test
  void volumeThatNoTaskHasUsedIsHeldForItsReader() {
    cluster.submit(reading(replicated("web", 0), "assets"));

    report(b, Map.of("assets", VolumeMark.newBuilder().setDataId(8).build()));

    assertEquals(Map.of(a, DATA, b, Set.of("assets")), HeldVolumes.byNode(cluster.snapshot()));
  }

  @Test
  void moveReleasesItsSource() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);

    assertEquals(Map.of(b, DATA), HeldVolumes.byNode(cluster.snapshot()));
  }

  @Test
  void oldCopyThatNoMoveHasSentIsHeld() {
    report(b, WRITTEN.toBuilder().setGeneration(5).build());

    assertEquals(Optional.of(State.LEFT_BEHIND), stateOn(b));
    assertEquals(Map.of(a, DATA, b, DATA), HeldVolumes.byNode(cluster.snapshot()));
  }
}
