package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeRuleTest {
  private static final ServiceSpec DB = volume(replicated("db", 1), "data");
  private static final NodeId SPARE = new NodeId("spare");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId home = cluster.node("home", 4, UnaryOperator.identity());

  /** Runs the service on a node that is busier than the one that joins afterwards. */
  private ServiceId start(ServiceSpec spec) {
    cluster.running(constraint(replicated("other", 3), "node.hostname==home"));
    ServiceId id = cluster.running(spec);
    cluster.node("spare", 8, UnaryOperator.identity());
    return id;
  }

  private Task current(ServiceId id) {
    return cluster.liveTasks(id).getLast();
  }

  private void assertRunsOn(NodeId node, ServiceId id) {
    cluster.run();
    Task task = cluster.only(cluster.liveTasks(id));
    assertEquals(node, task.node(), task.status().err());
    assertEquals(TaskState.RUNNING, task.state());
  }

  private void assertWaits(ServiceId id, String text) {
    cluster.run();
    assertTrue(current(id).isUnscheduled(), current(id)::toString);
    assertTrue(current(id).status().err().contains(text), current(id).status().err());
  }

  private void apply(List<Change> changes) {
    cluster.apply(changes.toArray(Change[]::new));
  }

  private void remove(ServiceId id) {
    cluster.apply(new Change.RemoveService(id));
    cluster.run();
  }

  private List<MissingData> missing() {
    return MissingData.of(cluster.snapshot());
  }

  private State stateOn(NodeId node) {
    return Volumes.find(cluster.snapshot(), "data", node).orElseThrow().state();
  }

  private void drainAndActivate(NodeId node) {
    cluster.drainWithoutData(node);
    cluster.run();
    cluster.availability(node, Availability.ACTIVE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"port", "reservation", "limit"})
  void startFirstTaskThatCannotRunBesideItsPredecessorStopsFirst(String obstacle) {
    ServiceSpec plain = update(DB, config -> config.setOrder(UpdateOrder.START_FIRST));
    ServiceSpec spec =
        switch (obstacle) {
          case "port" -> port(plain, 443);
          case "reservation" -> cpus(plain, 3);
          default -> with(plain, s -> s.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1));
        };
    ServiceId id = start(spec);
    cluster.update(id, image(spec, "two"));
    assertRunsOn(home, id);
    Task updated = current(id);
    assertEquals("two", updated.template().spec().getContainer().getImage());
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.apply(TaskMoves.restart(updated));
    assertRunsOn(home, id);
    assertFalse(current(id).id().equals(updated.id()));
    assertEquals(List.of(), missing());
  }

  @ParameterizedTest
  @ValueSource(strings = {"db", "renamed"})
  void serviceThatIsCreatedAgainReturnsToItsVolume(String name) {
    remove(start(volume(replicated("db", 1), "data-{{.Task.Slot}}")));
    cluster.failOver();
    assertRunsOn(home, cluster.service(volume(replicated(name, 1), "data-1")));
    assertEquals(List.of(), missing());
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void locationSurvivesRemovalRightAfterTheUpgrade(int level) {
    cluster.cluster(level, 5);
    ServiceId id = start(DB);
    assertEquals(List.of(), Volumes.all(cluster.snapshot()));
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    assertTrue(cluster.snapshot().volumeNodes().isEmpty());
    remove(id);
    assertRunsOn(home, cluster.service(DB));
  }

  @Test
  void updateKeepsTheOldTaskIfStoppingItWouldNotMakeRoom() {
    ServiceSpec spec = label(DB, RescheduleDelay.LABEL, "never");
    cluster.running(port(replicated("proxy", 1), 443));
    ServiceId id = start(spec);
    Task old = current(id);
    ServiceSpec.Builder gpu = spec.toBuilder();
    gpu.getTaskBuilder()
        .getResourcesBuilder()
        .getReservationsBuilder()
        .addGenericBuilder()
        .getDiscreteResourceSpecBuilder()
        .setKind("gpu")
        .setValue(1);
    for (ServiceSpec next : List.of(cpus(spec, 6), port(spec, 443), gpu.build())) {
      cluster.update(id, next);
      cluster.advanceTime(Duration.ofHours(1));
      assertWaits(id, "waiting for node home");
      assertTrue(cluster.task(old.id()).isRunnable());
      cluster.update(id, spec);
      assertRunsOn(home, id);
    }
  }

  @Test
  void jobRunsAgainOnItsVolume() {
    cluster.running(constraint(replicated("other", 3), "node.hostname==home"));
    ServiceSpec spec = volume(job("import", 1, 1), "data");
    ServiceId id = cluster.job(spec);
    cluster.run();
    cluster.report(cluster.only(cluster.tasks(id)).id(), TaskState.COMPLETE);
    cluster.node("spare");
    cluster.runAgain(id, spec);
    assertRunsOn(home, id);
  }

  @Test
  void volumeThatIsDroppedAndAddedAgainTakesTheTaskBack() {
    ServiceId id = start(DB);
    cluster.update(id, replicated("db", 1));
    assertRunsOn(SPARE, id);
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.update(id, DB);
    assertRunsOn(home, id);
  }

  @Test
  void followerWaitsForItsVolumeAndDrawsItsCompanionBack() {
    ServiceSpec web = replicated("web", 1);
    ServiceId companion = cluster.running(web);
    ServiceId id = start(label(DB, PlacementRules.WITH_LABEL, "web"));
    cluster.update(companion, constraint(web, "node.hostname==spare"));
    assertWaits(id, "waiting for node home, which has volume data but cannot run the task");
    cluster.update(companion, image(web, "two"));
    assertRunsOn(home, id);
  }

  @Test
  void updateKeepsTheOldTaskOnAPausedNodeUnlessTheServiceHasItsOwnDelay() {
    ServiceId id = start(DB);
    Task old = current(id);
    cluster.availability(home, Availability.PAUSE);
    cluster.update(id, image(DB, "two"));
    assertWaits(id, "is paused: run 'swarm volume move data NODE'");
    cluster.advanceTime(Duration.ofMinutes(10));
    assertTrue(cluster.task(old.id()).isRunnable());

    ServiceSpec.Builder impatient = image(DB, "two").toBuilder();
    impatient.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, "1m");
    cluster.update(id, impatient.build());
    assertRunsOn(SPARE, id);
    assertEquals(
        List.of(new MissingData("data", "spare", List.of("db"), "home", false, true)), missing());
  }

  @Test
  void swarmDefaultAppliesToWaitingTasksWithLocalVolumesOnly() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    ServiceId web = cluster.running(replicated("web", 1));
    ServiceId id = start(DB);
    setDefaultDelay("never");
    cluster.state(home, Node.State.DOWN);
    cluster.advanceTime(Duration.ofHours(1));
    assertRunsOn(SPARE, web);
    assertEquals(home, current(id).node());
    setDefaultDelay("1m");
    assertRunsOn(SPARE, id);
  }

  private void setDefaultDelay(String value) {
    Cluster old = cluster.snapshot().cluster().orElseThrow();
    var object = old.object().toBuilder();
    object.getSpecBuilder().getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, value);
    cluster.apply(new Change.PutCluster(old.withObject(object.build())));
  }

  @Test
  void timeoutNeverUsesAnOlderCopyButADrainDoesAsALastChoice() {
    cluster.rescheduleAfter("5m");
    ServiceId id = start(DB);
    drainAndActivate(home);
    assertEquals(State.LEFT_BEHIND, stateOn(home));
    cluster.accept((now, context) -> VolumeChanges.resolve(now, "data", Optional.empty()));
    assertEquals(List.of(), missing());
    cluster.state(SPARE, Node.State.DOWN);
    cluster.advanceTime(Duration.ofHours(1));
    assertEquals(SPARE, current(id).node());
    cluster.drainWithoutData(SPARE);
    assertRunsOn(home, id);
    assertEquals(
        List.of(new MissingData("data", "home", List.of("db"), "spare", true, true)), missing());
  }

  @Test
  void drainPrefersABusyNodeToOneWithAnOlderCopy() {
    ServiceId id = start(DB);
    drainAndActivate(home);
    NodeId busy = cluster.node("busy");
    cluster.running(constraint(replicated("load", 9), "node.hostname==busy"));
    cluster.drainWithoutData(SPARE);
    assertRunsOn(busy, id);
  }

  @Test
  void keepingTheOlderCopyReturnsTheTask() {
    ServiceId id = start(DB);
    drainAndActivate(home);
    cluster.run();
    HealthFacts facts =
        HealthFacts.of(cluster.now(), cluster.snapshot(), List.of(), List.of(), List.of(), true);
    assertEquals(
        "volume data: a task of db started on node spare without its earlier data, and its latest"
            + " data was left on node home; to accept that, run 'swarm volume resolve data'; to"
            + " return to that data, add '--keep home'",
        HealthRules.judge(facts).problems().getLast());
    cluster.accept((now, context) -> VolumeChanges.resolve(now, "data", now.nodes().find(home)));
    assertRunsOn(home, id);
    assertEquals(State.LEFT_BEHIND, stateOn(SPARE));
    assertEquals(List.of(), missing());
  }

  @Test
  void taskWaitsUntilAllItsVolumesHaveMoved() {
    ServiceId id = start(volume(DB, "logs"));
    apply(VolumeChanges.moved(cluster.snapshot(), "data", home, SPARE));
    assertWaits(id, "spare, which has volume data, and node home, which has volume logs");
    apply(VolumeChanges.moved(cluster.snapshot(), "logs", home, SPARE));
    assertRunsOn(SPARE, id);
    assertEquals(State.LEFT_BEHIND, stateOn(home));
    assertEquals(List.of(), missing());
  }

  @Test
  void noTaskUsesAnIncompleteCopy() {
    ServiceId id = start(DB);
    apply(VolumeChanges.incomplete(cluster.snapshot(), "data", SPARE));
    cluster.drainWithoutData(home);
    assertWaits(id, "incomplete copy");
    ServiceId everywhere = cluster.service(volume(global("agent"), "data"));
    assertWaits(everywhere, "whose copy of volume data is incomplete");
    apply(VolumeChanges.removed(cluster.snapshot(), "data", SPARE));
    assertRunsOn(SPARE, id);
    assertRunsOn(SPARE, everywhere);
  }

  @Test
  void newServiceStartsOnAnImportedCopy() {
    start(replicated("web", 1));
    apply(VolumeChanges.imported(cluster.snapshot(), "data", home));
    assertRunsOn(home, cluster.service(DB));
  }

  @Test
  void volumeThatNodesReportAsSharedFailsOverAmongThoseNodes() {
    ServiceId id = start(DB);
    NodeId sharing = cluster.node("sharing");
    cluster.running(constraint(replicated("load", 9), "node.hostname==sharing"));
    for (NodeId node : List.of(home, sharing)) {
      var description = cluster.node(node).description().toBuilder();
      description
          .getEngineBuilder()
          .addVolumes(Storage.describe("data", "local", Map.of("type", "nfs")));
      cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    }
    cluster.state(home, Node.State.DOWN);
    cluster.advanceTime(RescheduleDelay.SHARED_STORAGE);
    assertEquals(home, current(id).node());
    cluster.availability(home, Availability.DRAIN);
    assertRunsOn(sharing, id);
    assertEquals(List.of(), missing());
  }

  @Test
  void removedNodeIsForgottenOnceTheLossIsReported() {
    cluster.rescheduleAfter("5m");
    ServiceId id = start(DB);
    cluster.apply(new Change.RemoveNode(home));
    assertRunsOn(SPARE, id);
    assertFalse(missing().getFirst().recoverable());
    assertEquals(List.of(), Volumes.on(cluster.snapshot(), home));
    remove(id);
    cluster.apply(new Change.RemoveNode(SPARE));
    cluster.accept(VolumeControl.resolve("data", NodeId.NONE));
    assertEquals(List.of(), Volumes.all(cluster.snapshot()));
    assertTrue(cluster.snapshot().table(StoredKinds.VOLUME_WRITERS).isEmpty());
  }

  @Test
  void shortLivedServicesLeaveALimitedNumberOfRecords() {
    for (int i = 0; i < 20; i++) {
      remove(cluster.running(volume(replicated("backup" + i, 1), "data")));
    }
    assertEquals(16, cluster.snapshot().table(StoredKinds.VOLUME_WRITERS).size());
    remove(cluster.running(volume(replicated("many", 1050), "many-{{.Task.Slot}}")));
    cluster.running(volume(replicated("next", 49), "next-{{.Task.Slot}}"));
    assertEquals(1049, Volumes.all(cluster.snapshot()).size());
  }

  private void rename(NodeId id, String hostname) {
    Node node = cluster.node(id);
    var description = node.description().toBuilder().setHostname(hostname).build();
    cluster.apply(new Change.PutNode(node.withDescription(description)));
  }

  @Test
  void renameThatBreaksAConstraintDoesNotReleaseTheVolume() {
    ServiceId id = start(constraint(DB, "node.hostname==home"));
    rename(home, "old");
    rename(SPARE, "home");
    assertWaits(id, "waiting for node old, which has volume data but cannot run the task");
    cluster.update(id, constraint(DB, "node.hostname==old"));
    assertRunsOn(home, id);
    assertEquals(List.of(), missing());
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.submit(label(constraint(DB, "node.hostname==home"), LeaveVolumes.LABEL, "true"));
    assertRunsOn(SPARE, id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renameDoesNotGiveATaskAnEmptyVolumeWithTheNewHostName(boolean global) {
    ServiceSpec spec =
        volume(global ? global("db") : replicated("db", 1), "data-{{.Node.Hostname}}");
    ServiceId id = cluster.running(spec);
    Task first = current(id);
    rename(home, "new");
    assertRunsOn(home, id);
    assertEquals(first.id(), current(id).id());
    cluster.report(first.id(), TaskState.FAILED);
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.run();
    assertEquals(TaskState.PENDING, current(id).state());
    assertTrue(
        current(id).status().err().contains("'swarm volume rm --force data-home --node new'"));
    apply(VolumeChanges.removed(cluster.snapshot(), "data-home", home));
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    assertRunsOn(home, id);
  }
}
