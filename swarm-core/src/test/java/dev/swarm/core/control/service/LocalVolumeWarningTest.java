package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalVolumeWarningTest {
  private static final ServiceSpec DB =
      ServiceSpecFixtures.volume(ServiceSpecFixtures.replicated("db", 1), "pgdata");

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final List<Node> nodes =
      Stream.of("a", "b").map(id -> clusterFixture.node(clusterFixture.node(id))).toList();
  private RescheduleDelay swarmDefault = RescheduleDelay.forLocalVolumes(11);

  private Optional<String> warning(ServiceSpec spec) {
    return LocalVolumeWarning.of(spec, () -> nodes, () -> swarmDefault);
  }

  @Test
  void swarmDefaultOfNeverSilencesTheWarningUnlessTheServiceOverridesIt() {
    swarmDefault = RescheduleDelay.NEVER;

    assertEquals(Optional.empty(), warning(DB));
    assertTrue(warning(ServiceSpecFixtures.label(DB, RescheduleDelay.LABEL, "1m")).isPresent());
  }

  @Test
  void unpinnedReplicaWithLocalVolumeCausesWarningWithRemedies() {
    String warning = warning(DB).orElseThrow();
    for (String part : List.of("service db", "volume pgdata", "--reschedule-after never")) {
      assertTrue(warning.contains(part), warning);
    }
    assertFalse(warning.contains("--constraint"), "a pin would block volume move");
  }

  @ParameterizedTest
  @CsvSource({"node.hostname==a,false", "node.labels.db==true,false", "node.role==worker,true"})
  void constraintSilencesTheWarningIfAtMostOneNodeMeetsIt(String constraint, boolean warns) {
    assertEquals(warns, warning(ServiceSpecFixtures.constraint(DB, constraint)).isPresent());
  }

  @Test
  void noWarningForRescheduleNeverMultipleReplicasGlobalModeOrBindMount() {
    assertEquals(
        Optional.empty(), warning(ServiceSpecFixtures.label(DB, RescheduleDelay.LABEL, "never")));
    assertEquals(Optional.empty(), warning(ServiceSpecFixtures.replicas(DB, 3)));
    assertEquals(
        Optional.empty(),
        warning(ServiceSpecFixtures.volume(ServiceSpecFixtures.global("agent"), "state")));
    assertEquals(
        Optional.empty(),
        warning(ServiceSpecFixtures.bind(ServiceSpecFixtures.replicated("db", 1), "/srv")));
  }
}
