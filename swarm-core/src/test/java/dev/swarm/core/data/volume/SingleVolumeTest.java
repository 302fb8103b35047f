package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.VolumeWaits;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainReport;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.rebalance.Rebalancer;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SingleVolumeTest extends VolumeScenario {
  private static final ServiceSpec CRON = volume(replicated("cron", 1), "data");
  private static final ServiceSpec WEB = reading(replicated("web", 3), "data");
  private static final ServiceSpec BACKUP = reading(job("backup", 1, 1), "data");

  private void drainWithVolumes() {
    accept(
        DrainControl.start(
            DrainNodeRequest.newBuilder().setNodeId("a").setMoveVolumes(true).build()));
  }

  @Test
  void writersReadersAndJobsJoinTheDataAndFollowItsMove() {
    List.of(CRON, WEB, BACKUP).forEach(cluster::submit);
    assertRunOn(a, "cron", "web", "backup");
    cluster.report(task("backup").id(), TaskState.COMPLETE);

    move(a, c);
    cluster.submit(BACKUP);

    assertRunOn(c, "db", "cron", "web", "backup");
    assertEquals(Optional.of(VolumeKind.SINGLE), Volumes.kind(cluster.snapshot(), "data"));
  }

  @Test
  void usersThatAreCreatedTogetherChooseANodeThatSuitsAll() {
    cluster.service(reading(replicated("web", 2), "new"));
    cluster.service(volume(replicated("app", 1), "new"));
    cluster.service(constraint(volume(replicated("cron", 1), "new"), "node.hostname==c"));

    assertRunOn(c, "web", "app", "cron");
  }

  @Test
  void readersThatStartedFirstJoinTheWriter() {
    cluster.submit(reading(replicated("web", 3), "new"));
    assertEquals(3, nodesOf("web").size());

    cluster.submit(volume(replicated("app", 1), "new"));

    assertRunOn(task("app").node(), "web");
  }

  @Test
  void initJobAndDatabaseBothGetAnImportedVolume() {
    accept(new VolumeControl("seed", a).imported());
    cluster.submit(volume(job("init", 1, 1), "seed"));
    cluster.submit(volume(replicated("app", 1), "seed"));

    assertRunOn(a, "init", "app");
  }

  @Test
  void jobFindsTheVolumeOfAnyReplica() {
    cluster.submit(volume(replicated("shard", 3), "shard0{{.Task.Slot}}"));
    cluster.submit(reading(job("backup", 1, 1), "shard03"));

    assertRunOn(cluster.only(cluster.liveTasks(service("shard").id(), 3)).node(), "backup");
  }

  @Test
  void rebalanceLeavesReadersWithTheirData() {
    cluster.submit(WEB);

    MovePlan plan =
        cluster.accept(
            Rebalancer.plan(
                cluster.snapshot(), RebalanceRequest.getDefaultInstance(), cluster.now()));

    assertContains("local volume data", plan.toString());
    assertRunOn(a, "web");
  }

  @Test
  void drainKeepsAllUsersOnTheSourceUntilTheDataHasMoved() {
    List.of(CRON, WEB, label(replicated("sidecar", 1), PlacementRules.WITH_LABEL, "db"))
        .forEach(cluster::submit);
    drainWithVolumes();
    assertRunOn(a, "db", "cron", "web", "sidecar");

    failMoveInItsLastPass();
    pass(Duration.ofDays(2));
    assertRunOn(a, "db", "cron", "web", "sidecar");

    drainWithVolumes();
    assertRunOn(finishMove(), "db", "cron", "web", "sidecar");
  }

  @Test
  void volumesThatARuleOrAnIdleJobTiesMoveTogether() {
    cluster.submit(label(volume(replicated("cache", 1), "cache"), PlacementRules.WITH_LABEL, "db"));
    cluster.submit(label(reading(BACKUP, "files"), "dev.swarm.schedule", "0 3 1 6 *"));
    cluster.submit(volume(replicated("app", 1), "files"));
    assertRunOn(a, "cache", "app");

    move(a, b);

    assertRunOn(b, "db", "cache", "app");
  }

  @Test
  void usersLeaveADownNodeTogetherAfterTheLongestWait() {
    cluster.rescheduleAfter("5m");
    List.of(label(CRON, RescheduleDelay.LABEL, "1h"), WEB).forEach(cluster::submit);
    cluster.state(a, Node.State.DOWN);

    pass(Duration.ofMinutes(59));
    assertRunOn(a, "db", "cron", "web");

    pass(Duration.ofMinutes(2));
    assertNotEquals(a, task("db").node());
    assertRunOn(task("db").node(), "cron", "web");
  }

  @Test
  void writerThatDoesNotFitBesideAnotherNeverTimesOut() {
    cluster.submit(port(constraint(replicated("proxy", 1), "node.hostname==a"), 80));
    cluster.submit(port(CRON, 80));

    assertWaits("cron", "waiting for node a, which has volume data");
    assertRunOn(a, "db");
  }

  static Stream<ServiceSpec> perNodeUsers() {
    return Stream.of(
        volume(global("web"), "data"),
        volume(replicated("web", 3), "data"),
        port(WEB, 80),
        label(WEB, PlacementRules.CONFLICTS_LABEL, "db"));
  }

  @ParameterizedTest
  @MethodSource("perNodeUsers")
  void perNodeVolumeSpreadsAsInDockerAndTheRequestSaysSo(ServiceSpec spec) {
    assertContains("volume data is split", cluster.submit(spec));

    assertTrue(nodesOf("web").containsAll(Set.of(b, c)));
    assertEquals(Optional.of(VolumeKind.PER_NODE), Volumes.kind(cluster.snapshot(), "data"));
  }

  @Test
  void writersThatConstraintsKeepApartLoseNothing() {
    assertContains(
        "exclude node a, which has volume data",
        cluster.submit(label(constraint(CRON, "node.hostname==b"), LeaveVolumes.LABEL, "true")));

    assertRunOn(a, "db");
    assertRunOn(b, "cron");
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  @Test
  void labelChoosesTheKind() {
    assertEquals("", cluster.submit(ofKind(WEB, "per-node")));
    cluster.submit(ofKind(volume(replicated("app", 3), "uploads"), "single"));

    assertEquals(Set.of(a, b, c), nodesOf("web"));
    assertRunOn(task("app").node(), "app");
  }

  @Test
  void upgradeMovesNoReader() {
    cluster.cluster(7, 5);
    cluster.submit(reading(replicated("web", 3), "old"));
    cluster.submit(constraint(reading(replicated("apart", 1), "old"), "node.hostname==c"));
    cluster.submit(constraint(volume(replicated("app", 1), "old"), "node.hostname==b"));
    List<Task> before = cluster.tasks();

    cluster.cluster(FeatureLevel.MINIMUM, 5);
    cluster.failOver();
    pass(Duration.ofHours(1));
    assertEquals(before, cluster.tasks());
    assertEquals(
        List.of(service("web")),
        StrayReader.of(cluster.snapshot()).stream().map(StrayReader::service).toList());
    assertEquals(
        List.of("VolumeReaderMisplaced service/web"),
        Diagnoses.of(cluster).problems().stream().map(ProblemKind::key).toList());

    cluster.report(task("apart").id(), TaskState.FAILED);
    pass(Duration.ofMinutes(1));
    assertRunOn(c, "apart");

    cluster
        .liveTasks(service("web").id())
        .forEach(task -> cluster.report(task.id(), TaskState.FAILED));
    pass(Duration.ofMinutes(1));
    assertRunOn(b, "web");
    assertEquals(List.of(), StrayReader.of(cluster.snapshot()));
  }

  @Test
  void replicaStaysWithItsHostPathWhileTheNodeCanRunIt() {
    cluster.historyLimit(0);
    ServiceSpec spec = port(bind(replicated("pg", 1), "/srv/pgdata"), 5432);
    cluster.submit(constraint(spec, "node.hostname==a"));

    cluster.submit(image(spec, "two"));
    assertRunOn(a, "pg");
    cluster.submit(replicas(spec, 0));
    cluster.submit(spec);
    assertRunOn(a, "pg");

    cluster.availability(b, Availability.PAUSE);
    cluster.drainWithoutData(a);
    assertRunOn(c, "pg");
  }

  @Test
  void drainTriesOverlappingGroupsOnlyOnce() {
    cluster.submit(
        constraint(volume(replicated("shard", 2), "shard{{.Task.Slot}}"), "node.hostname==a"));
    cluster.submit(label(DB, PlacementRules.WITH_LABEL, "shard"));

    drainWithVolumes();

    assertEquals(
        3,
        DrainReport.of(cluster.snapshot(), cluster.node(a), cluster.now()).getVolumeErrorsCount());
    assertRunOn(a, "db", "shard");
  }

  @Test
  void clockJumpDoesNotEndTheWaitForADownNode() {
    cluster.rescheduleAfter("5m");
    cluster.state(a, Node.State.DOWN);
    cluster.apply(
        VolumeWaits.extend(cluster.snapshot(), Duration.ofHours(1)).toArray(Change[]::new));

    pass(Duration.ofHours(1));
    assertRunOn(a, "db");
    pass(Duration.ofMinutes(5));
    assertNotEquals(a, task("db").node());
  }

  @Test
  void writersStayTogetherIfTheirNodeReturnsWhileOneStartsElsewhere() {
    cluster.submit(CRON);
    Task cron = task("cron");
    cluster.submit(replicas(CRON, 0));
    Task old = task("db");
    cluster.drainWithoutData(a);
    cluster.settle();
    cluster.report(task("db").id(), TaskState.READY);
    cluster.settle();
    cluster.report(old.id(), TaskState.SHUTDOWN);
    cluster.settle();
    NodeId other = task("db").node();
    assertNotEquals(a, other);

    cluster.availability(a, Availability.ACTIVE);
    cluster.update(cron.serviceId(), CRON);
    cluster.settle();

    assertRunOn(other, "db", "cron");
  }

  @Test
  void schedulingErrorFromAnOutageStopsNoTask() {
    ServiceSpec spec = constraint(replicated("app", 1), "node.hostname==b");
    ServiceId app = cluster.running(label(spec, RescheduleDelay.LABEL, "1h"));
    Task old = task("app");
    cluster.availability(b, Availability.PAUSE);
    cluster.update(app, image(service("app").spec(), "two"));
    cluster.settle();
    cluster.state(b, Node.State.DOWN);
    cluster.availability(b, Availability.ACTIVE);
    cluster.settle();
    cluster.advanceTime(Duration.ofSeconds(5));

    cluster.state(b, Node.State.READY);
    cluster.settle();

    assertEquals(b, task("app").node());
    assertNotEquals(old.id(), task("app").id());
    assertEquals(
        TaskState.RUNNING, cluster.task(old.id()).desired(), "the new image is not pulled yet");
  }
}
