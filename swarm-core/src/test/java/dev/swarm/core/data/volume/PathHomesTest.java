package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.volume.PathCopySurvey;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsResponse;
import dev.swarm.v1.KeepData;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, a single replica never starts without the host path that it wrote. */
class PathHomesTest extends DataSafetyScenario {
  private static final ServiceSpec APP = bind(replicated("app", 1), "/srv/app");

  @BeforeEach
  void removeDatabase() {
    remove("db");
    cluster.run();
  }

  private void survey(ServiceSpec spec, Map<NodeId, HostPathContent> contents) {
    Map<NodeId, HostPathsResponse> answers = new HashMap<>();
    contents.forEach((node, content) ->
        answers.put(node, HostPathsResponse.newBuilder().addContents(content).build()));
    PathCopySurvey survey = PathCopySurvey.of(cluster.snapshot(), spec).orElseThrow();
    cluster.apply(survey.changes(cluster.snapshot(), answers).toArray(Change[]::new));
  }

  @Test
  void replicaWaitsForItsDownNodeDespiteTheSwarmsDelay() {
    cluster.rescheduleAfter("0s");
    startOnA(APP);
    fail(a);
    assertStartsNowhereElse("app");
    assertAdvises("app", "--leave-volumes a");
    drain(a);
    assertStartsNowhereElse("app");
    drain(a, LeaveVolumes.LABEL);
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void ownDelayIsConsent() {
    startOnA(waiting(APP, "1m"));
    fail(a);
    assertStartsElsewhere("app", Duration.ofMinutes(1));
  }

  @Test
  void replicaWithItsOwnDelayWaitsThatLongForADrainedNode() {
    startOnA(waiting(APP, "10m"));
    drain(a);
    settle(Duration.ofMinutes(9));
    assertEquals(List.of(), writersOf("app"));
    assertStartsElsewhere("app", Duration.ofMinutes(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/var/run/docker.sock", "/dev/snd", "/etc/localtime", "/run/app", "/tmp"})
  void systemPathTiesNothing(String path) {
    startOnA(bind(replicated("app", 1), path));
    fail(a);
    assertStartsElsewhere("app", Duration.ofSeconds(30));
  }

  @Test
  void severalReplicasAreReplacedAfterThirtySeconds() {
    startOnA(replicas(APP, 2));
    fail(a);
    assertStartsElsewhere("app", Duration.ofSeconds(30));
  }

  @Test
  void drainStopsTheReplicaLast() {
    startOnA(APP);
    drain(a);
    assertEquals(TaskState.RUNNING, task("app").state());
    assertWaits("app", "host path /srv/app, to become active");
  }

  @Test
  void recordOutlivesTheServiceAndTheLeader() {
    startOnA(APP);
    remove("app");
    cluster.run();
    cluster.failOver();
    cluster.submit(APP);
    assertRunOn(a, "app");
  }

  @Test
  void renamedServiceOfAStackStaysWithThePath() {
    startOnA(label(bind(replicated("shop_db", 1), "/srv/db"), StackLabel.KEY, "shop"));
    remove("shop_db");
    cluster.submit(label(bind(replicated("shop_pg", 1), "/srv/db"), StackLabel.KEY, "shop"));
    assertRunOn(a, "shop_pg");
  }

  @Test
  void serviceDoesNotInheritTheNodeOfAStackWithALongerName() {
    startOnA(label(bind(replicated("shop_eu_db", 1), "/srv/db"), StackLabel.KEY, "shop_eu"));
    remove("shop_eu_db");
    drain(a);
    cluster.submit(label(bind(replicated("shop_db", 1), "/srv/db"), StackLabel.KEY, "shop"));
    assertStartsElsewhere("shop_db", Duration.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void adviceForADownNodeBeginsWithTheCommandForOneService(boolean ofVolume, boolean pending) {
    ServiceSpec app = ofVolume ? volume(replicated("app", 1), "rows") : APP;
    startOnA(app);
    if (pending) {
      cluster.submit(replicas(app, 0));
    }
    fail(a);
    request(app);
    assertAdvises("app", "or run 'swarm service update --reschedule-after 0s app' to start only");
    request(waiting(app, "0s"));
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void upgradeRecordsARunningTaskWithoutRestartingIt() {
    cluster.cluster(11, 5);
    startOnA(APP);
    Task running = task("app");
    assertTrue(cluster.snapshot().table(StoredKinds.PATH_HOMES).isEmpty());

    cluster.cluster(12, 5);
    cluster.run();
    assertEquals(running, task("app"));
    fail(a);
    assertStartsNowhereElse("app");
  }

  @Test
  void replicaWaitsForARemovedNodeUntilThePathIsResolved() {
    startOnA(APP);
    remove(a);
    assertWaits("app", "was removed");
    assertAdvises("app", "swarm volume resolve /srv/app");
    accept(PathConflicts.resolve("/srv/app", NodeId.NONE));
    assertStartsElsewhere("app", Duration.ZERO);
  }

  private void lose(NodeId node, boolean removed) {
    fail(node);
    if (removed) {
      remove(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void constraintNeedsARestoredCopyIfTheOldNodeIsGone(boolean removed) {
    startOnA(APP);
    lose(a, removed);
    ServiceSpec elsewhere = constraint(APP, "node.hostname!=a");
    survey(elsewhere, Map.of(b, HostPathContent.PATH_MISSING, c, HostPathContent.PATH_EMPTY));
    assertRefused(elsewhere, "no other node that they allow reports a copy");

    survey(elsewhere, Map.of(b, HostPathContent.PATH_MISSING, c, HostPathContent.PATH_DATA));
    request(elsewhere);
    settle(Duration.ofMinutes(1));
    assertTrue(writersOf("app").contains(c));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formerCopyNeedsConsentAlthoughTheNewerOneIsGone(boolean removed) {
    cluster.submit(on(APP, c));
    cluster.submit(leavingVolumes(on(APP, a)));
    lose(a, removed);
    survey(on(APP, c), Map.of(c, HostPathContent.PATH_DATA));
    assertRefused(on(APP, c), "the one that the service left earlier");
    request(leavingVolumes(on(APP, c)));
    assertStartsElsewhere("app", Duration.ofMinutes(1));
  }

  @Test
  void constraintNeedsNoCopyAfterThePathIsResolved() {
    cluster.submit(on(APP, a));
    remove(a);
    accept(PathConflicts.resolve("/srv/app", NodeId.NONE));
    survey(on(APP, c), Map.of(c, HostPathContent.PATH_MISSING));
    cluster.submit(on(APP, c));
    assertRunOn(c, "app");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void constraintNeedsNoCopyAfterTheServicesOwnDelay(boolean removed) {
    ServiceSpec app = waiting(APP, "1m");
    cluster.submit(on(app, a));
    lose(a, removed);
    settle(Duration.ofMinutes(1));
    request(on(app, c));
    assertStartsElsewhere("app", Duration.ofMinutes(1));
  }

  @Test
  void scalingUpInTheSameUpdateNeedsTheCopyToo() {
    startOnA(APP);
    ServiceSpec several = allowingWriters(replicas(APP, 2));
    survey(on(several, c), Map.of(a, HostPathContent.PATH_DATA));
    assertRefused(on(several, c), "no other node that they allow reports a copy");

    survey(on(several, c), Map.of(a, HostPathContent.PATH_DATA, c, HostPathContent.PATH_DATA));
    assertRefused(constraint(several, "node.hostname!=a"), "could start on a node without a copy");
    cluster.submit(on(several, c));
    assertEquals(List.of(c, c), writersOf("app"));
  }

  @Test
  void constraintIsRefusedUntilThePathIsCopied() {
    startOnA(APP);
    ServiceSpec elsewhere = constraint(APP, "node.hostname!=a");
    survey(elsewhere, Map.of(a, HostPathContent.PATH_DATA, b, HostPathContent.PATH_EMPTY));
    assertRefused(elsewhere, "no other node that they allow reports a copy");
    survey(
        elsewhere,
        Map.of(
            a,
            HostPathContent.PATH_DATA,
            b,
            HostPathContent.PATH_DATA,
            c,
            HostPathContent.PATH_DATA));
    assertRefused(elsewhere, "several nodes");

    survey(
        elsewhere,
        Map.of(
            a,
            HostPathContent.PATH_DATA,
            b,
            HostPathContent.PATH_EMPTY,
            c,
            HostPathContent.PATH_DATA));
    cluster.submit(elsewhere);
    assertRunOn(c, "app");
  }

  @Test
  void returnToAFormerNodeNeedsConsentBecauseItsCopyIsOutOfDate() {
    startOnA(APP);
    Map<NodeId, HostPathContent> both =
        Map.of(a, HostPathContent.PATH_DATA, c, HostPathContent.PATH_DATA);
    survey(on(APP, c), both);
    cluster.submit(on(APP, c));

    survey(on(APP, a), both);
    assertRefused(on(APP, a), "the one that the service left earlier");
    cluster.submit(leavingVolumes(on(APP, a)));
    assertRunOn(a, "app");
  }

  @Test
  void emptyPathNeedsNoCopy() {
    startOnA(APP);
    survey(on(APP, c), Map.of(a, HostPathContent.PATH_EMPTY));
    cluster.submit(on(APP, c));
    assertRunOn(c, "app");
  }

  @Test
  void rollbackStaysWithTheNewestData() {
    cluster.submit(on(APP, a));
    cluster.submit(leavingVolumes(on(APP, c)));
    rollBack("app");
    assertRunOn(c, "app");
  }

  @Test
  void changedNodeLabelIsNoConsent() {
    cluster.label(a, "disk", "ssd");
    cluster.submit(constraint(APP, "node.labels.disk==ssd"));
    cluster.label(b, "disk", "ssd");
    cluster.label(a, "disk", "none");
    assertWaits("app", "host path /srv/app");
  }

  @Test
  void sharedPathMovesOnlyToANodeThatHasItsFileSystem() {
    List.of(a, c).forEach(node -> mount(node, "/srv", true));
    startOnA(APP);
    drain(a);
    assertRunOn(c, "app");
  }

  @Test
  void localDiskInsideASharedFileSystemIsLocal() {
    List.of(a, b, c).forEach(node -> mount(node, "/srv", true));
    mount(a, "/srv/app", false);
    startOnA(APP);
    drain(a);
    assertWaits("app", "to become active");
  }

  @Test
  void renamedPathIsALossThatAClientCanRefuse() {
    startOnA(APP);
    ServiceSpec renamed = bind(replicated("app", 1), "/srv/apq");
    var request =
        ClusterFixture.updateOf(service("app"))
            .setSpec(renamed)
            .setKeepData(KeepData.KEEP_DATA_MOUNTED)
            .build();
    assertContains(
        "no longer mounts host path /srv/app",
        assertThrows(AssertionError.class, () -> cluster.accept(ServiceControl.update(request)))
            .toString());
  }
}
