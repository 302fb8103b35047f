package dev.swarm.core.orchestration.drain;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DrainNodeRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrainRisksTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  private DrainNodeRequest.Builder request() {
    return DrainNodeRequest.newBuilder().setNodeId(a.value());
  }

  private String refusal(DrainNodeRequest.Builder request) {
    return DrainRisks.refusal(
            cluster.snapshot(),
            request.build(),
            WhatIf.drain(cluster.backlog(), request.build(), cluster.now(), () -> false))
        .map(Rejection::message)
        .orElse("");
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @Test
  void pendingTasksAndLocalVolumesEachNeedTheirOwnFlag() {
    cluster.running(volume(replicated("db", 1), "pgdata"));
    cluster.running(constraint(replicated("pinned", 5), "node.hostname==a"));
    cluster.node("b");

    assertContains(
        "db.1 would leave local volume pgdata behind", refusal(request().setAllowPending(true)));
    assertContains(
        "pinned.1, pinned.2, pinned.3 and 2 more would stay pending: no suitable node",
        refusal(request().setLeaveVolumes(true)));
    assertEquals("", refusal(request().setAllowPending(true).setLeaveVolumes(true)));
    assertEquals("", refusal(request().setStopPinned(true)));
  }

  @Test
  void drainWithoutFlagsIsRefusedOnlyIfAVolumeCannotMove() {
    Daemons.install(cluster, a);
    cluster.running(volume(replicated("db", 1), "pgdata"));
    NodeId b = cluster.node("b");
    assertContains("volume pgdata cannot move", refusal(request()));

    Daemons.install(cluster, b);
    assertEquals("", refusal(request()));
  }

  @Test
  void repeatedDrainIsJudgedWithoutTheEarlierDrainsOptions() {
    cluster.cluster(11, 5); // at this level, a drain without flags moves no volume
    Daemons.install(cluster, a);
    cluster.running(volume(replicated("db", 1), "pgdata"));
    Daemons.install(cluster, cluster.node("b"));

    for (var earlier : List.of(request().setMoveVolumes(true), request().setStopPinned(true))) {
      cluster.accept(DrainControl.start(earlier.build()));
      cluster.run();
      if (earlier.getMoveVolumes()) {
        cluster.accept(VolumeControl.cancel("pgdata", a));
      }

      assertEquals("", refusal(request().setMoveVolumes(true)));
      assertEquals("", refusal(request().setLeaveVolumes(true)));
      assertContains("db.1 would leave local volume pgdata behind", refusal(request()));
    }
  }

  @Test
  void stopPinnedAcceptsAServiceThatRunsWithAPinnedOne() {
    cluster.running(constraint(replicated("pinned", 1), "node.hostname==a"));
    cluster.running(label(replicated("sidecar", 1), PlacementRules.WITH_LABEL, "pinned"));
    cluster.node("b");

    assertContains("sidecar.1", refusal(request()));
    assertEquals("", refusal(request().setStopPinned(true)));
  }

  @Test
  void stopPinnedRefusesAPinnedServiceWhoseCompanionMovesAway() {
    cluster.running(replicated("web", 1));
    cluster.running(
        label(volume(replicated("cache", 1), "data"), PlacementRules.WITH_LABEL, "web"));
    cluster.node("b");

    assertContains(
        "cache could not start on the node again, because it must run with web",
        refusal(request().setStopPinned(true)));
  }

  @Test
  void stopPinnedDoesNotAcceptALackOfRoom() {
    cluster.running(cpus(replicated("big", 1), 4));
    cluster.node("b", 1, spec -> spec);

    assertContains("big.1 would stay pending", refusal(request().setStopPinned(true)));
  }

  private List<String> warnedServices(DrainNodeRequest.Builder request) {
    Snapshot after = cluster.accept(DrainControl.start(request.build())).state();
    return DrainReport.of(after, cluster.node(a), cluster.now()).getWarningsList().stream()
        .map(warning -> warning.split(" ", -1)[1])
        .toList();
  }

  @Test
  void writableBindMountCausesAWarningOnlyIfItsTaskMoves() {
    cluster.cluster(FeatureLevel.known(), 5);
    cluster.running(bind(replicated("files", 2), "/srv"));
    cluster.running(bind(replicated("proxy", 1), "/var/run/docker.sock"));
    cluster.running(bind(global("agent"), "/srv"));
    cluster.running(bind(constraint(replicated("pinned", 1), "node.hostname==a"), "/srv"));
    cluster.running(
        with(
            bind(volume(replicated("db", 1), "data"), "/srv"),
            spec ->
                spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).setTarget("/db")));
    cluster.node("b");

    assertEquals("", refusal(request().setStopPinned(true)));
    assertEquals(List.of("files"), warnedServices(request().setStopPinned(true)));
    assertEquals(List.of("db", "files"), warnedServices(request().setLeaveVolumes(true)));
    Daemons.install(cluster, a);
    assertEquals(List.of("files"), warnedServices(request().setMoveVolumes(true)));
  }

  @Test
  void dataOfAReplicaThatDoesNotExistCausesAWarningUnlessItWouldWait() {
    cluster.cluster(FeatureLevel.known(), 5);
    ServiceId idle = cluster.running(volume(replicated("idle", 1), "old"));
    cluster.running(volume(replicated("db", 1), "data"));
    cluster.update(idle, volume(replicated("idle", 0), "old"));
    cluster.run();
    cluster.node("b");

    assertEquals(List.of(), warnedServices(request().setStopPinned(true)));
    assertEquals(List.of("idle"), warnedServices(request().setLeaveVolumes(true)));
  }

  @Test
  void globalTasksAndTasksThatArePendingAnywayAreNoObstacle() {
    cluster.running(volume(global("agent"), "state"));
    cluster.running(constraint(replicated("nowhere", 1), "node.hostname==z"));

    assertEquals("", refusal(request()));
  }

  @Test
  void drainIsRefusedIfItsVolumesCannotMove() {
    Daemons.install(cluster, a);
    cluster.running(volume(replicated("db", 1), "pgdata"));
    cluster.node("b");

    assertContains(
        "volume pgdata cannot move: no node can take it", refusal(request().setMoveVolumes(true)));
  }
}
