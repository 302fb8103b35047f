package dev.swarm.core.control.service;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MountWarningsTest {
  private static final ServiceSpec PLAIN = replicated("db", 1);
  private static final ServiceSpec DB = volume(PLAIN, "pgdata");

  private static Optional<String> startingFirst(ServiceSpec spec) {
    return MountWarnings.ofStartFirst(update(spec, u -> u.setOrder(UpdateOrder.START_FIRST)));
  }

  private static void assertContains(String expected, Optional<String> warning) {
    assertTrue(warning.orElse("").contains(expected), warning::toString);
  }

  private static ServiceSpec hostPort(ServiceSpec spec) {
    return with(
        spec,
        s ->
            s.getEndpointBuilder()
                .addPortsBuilder()
                .setPublishMode(PortConfig.PublishMode.HOST)
                .setTargetPort(80)
                .setPublishedPort(80));
  }

  @Test
  void scalingAWriterBeyondOneReplicaWarnsOnceAtFeatureLevel11() {
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(11, 5);
    cluster.node("only");
    cluster.submit(DB);

    String warnings = cluster.submit(replicas(DB, 2));
    assertTrue(
        warnings.contains("second writer: its 2 replicas can write to volume pgdata"), warnings);
    assertFalse(cluster.submit(replicas(DB, 3)).contains("second writer"));
  }

  @Test
  void noSecondWriterWarningIfReplicasHaveTheirOwnDataOrOnlyStartAgain() {
    for (ServiceSpec spec : List.of(PLAIN, volume(PLAIN, "data-{{.Task.Slot}}"), hostPort(DB))) {
      assertEquals(Optional.empty(), MountWarnings.ofSecondWriter(spec, replicas(spec, 2)));
    }
    ServiceSpec three = replicas(DB, 3);
    assertEquals(
        Optional.empty(), MountWarnings.ofSecondWriter(with(three, StoppedServices::stop), three));
    assertContains(
        "host path /srv", MountWarnings.ofSecondWriter(PLAIN, replicas(bind(PLAIN, "/srv"), 2)));
  }

  @Test
  void startFirstWarningNamesTheMountsAndTheFlag() {
    assertContains("volume pgdata, host path /srv at", startingFirst(bind(DB, "/srv")));
    assertContains("set --update-order stop-first (", startingFirst(DB));
    ServiceSpec rollback = with(DB, s -> s.getRollbackBuilder().setOrder(UpdateOrder.START_FIRST));
    assertContains("set --rollback-order stop-first (", MountWarnings.ofStartFirst(rollback));
    assertContains("--update-order stop-first and --rollback-order", startingFirst(rollback));
    assertEquals(Optional.empty(), MountWarnings.ofStartFirst(DB));
  }

  @Test
  void mountsWithoutCommonWrittenDataCauseNoWarning() {
    for (ServiceSpec spec :
        List.of(
            PLAIN,
            volume(PLAIN, ""),
            volume(PLAIN, "data-{{.Task.ID}}"),
            bind(PLAIN, "/var/run/docker.sock"),
            with(
                bind(PLAIN, "/srv"),
                s ->
                    s.getTaskBuilder()
                        .getContainerBuilder()
                        .getMountsBuilder(0)
                        .setReadonly(true)))) {
      assertEquals(Optional.empty(), startingFirst(spec));
      assertEquals(Optional.empty(), MountWarnings.ofMove(spec));
    }
  }

  @Test
  void noStartFirstWarningIfBothTasksNeedOneNodeThatCannotRunBoth() {
    assertEquals(Optional.empty(), startingFirst(hostPort(DB)));
    assertEquals(Optional.empty(), startingFirst(hostPort(bind(global("proxy"), "/srv"))));
    assertEquals(
        Optional.empty(),
        startingFirst(with(DB, s -> s.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1))));
    // The new task can run on another node that shares the directory.
    assertContains("host path /srv", startingFirst(hostPort(bind(PLAIN, "/srv"))));
  }
}
