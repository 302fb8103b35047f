package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.PathChecks;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.PathCheck;
import dev.swarm.v1.PathCheck.Result;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Decides which data a backup saves without a label, and when it is complete. */
class BackupCompletenessTest extends BackupScenario {
  private static final String PATH = "/srv/notes";
  private static final String COMPLETE = "The backup is complete.";
  private static final ServiceSpec APP = replicated("app", 1);

  @ParameterizedTest
  @ValueSource(strings = {PATH, "/var/lib/postgresql", "/home/ann/app", "/usr/src/app", "/etcd"})
  void writtenPathIsSavedWithItsVolumeAndRestored(String path) throws RejectedException {
    start(mounting(writing(APP, "wal"), path));
    enable();
    assertEquals("[[data], [wal, %s]]".formatted(path), groups());
    assertEquals(COMPLETE, backUpFinding(Result.FITS).getMessage());

    NodeId z = restoreAll();
    assertTrue(BackupCatalog.lastGood(cluster.snapshot(), path).isPresent());
    assertRunOn(z, "app");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/etc/nginx", "/var/log/app", "/tmp/x", "/var/lib", "/var/lib/swarm", "/run/a"})
  void systemPathIsNotSavedAndNeedsNoDecision(String path) {
    assertCompleteWithoutPaths(mounting(APP, path));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void emptiedPathWithoutALabelDoesNotTakeItsVolumeBack(boolean wholeSwarm)
      throws RejectedException {
    start(mounting(writing(APP, "wal"), PATH));
    contents.setFiles(4);
    enable();
    backUpFinding(Result.FITS);
    Instant good = cluster.now();
    pass(Duration.ofDays(1));
    emptyVolumes.add(PATH);
    backUpFinding(Result.FITS);
    Instant last = cluster.now();

    if (wholeSwarm) {
      loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
      node("z");
      replaceNodes();
    } else {
      lose(a);
      accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("wal").build()));
    }

    Map<String, Instant> restored = new HashMap<>();
    for (VolumeRestore restore : operation().getWork().getRestoresList()) {
      restored.put(restore.getName(), Durations.toJava(restore.getBackup().getTakenAt()));
    }
    assertEquals(last, restored.get("wal"));
    assertEquals(good, restored.get(PATH));
  }

  @Test
  void pathOfAGlobalServiceIsNotSavedAndNeedsNoDecision() {
    assertCompleteWithoutPaths(mounting(global("app"), PATH));
  }

  @Test
  void readOnlyPathIsNotSavedAndNeedsNoDecision() {
    assertCompleteWithoutPaths(lastMount(mounting(APP, PATH), mount -> mount.setReadonly(true)));
  }

  @Test
  void clusterBelowLevel12SavesNoPathWithoutALabel() {
    cluster.cluster(ClusterFeature.DATA_SAFETY.level() - 1, 5);
    assertCompleteWithoutPaths(mounting(APP, PATH));
  }

  private void assertCompleteWithoutPaths(ServiceSpec spec) {
    cluster.submit(spec);
    cluster.run();
    enable();
    assertEquals("[[data]]", groups());
    assertEquals(COMPLETE, backUp().getMessage());
    assertEquals(List.of(), incompleteProblems());
  }

  @ParameterizedTest
  @EnumSource(names = {"TOO_LARGE", "SHARED", "ENCLOSING", "INVISIBLE"})
  void undecidedPathsAreOneProblemAndCauseNoRetry(Result found) {
    ServiceSpec spec = mounting(mounting(writing(APP, "wal"), PATH), "/srv/media");
    start(spec);
    enable();

    assertContains("incomplete: some data needs your decision", backUpFinding(found).getMessage());
    assertTrue(status().getOperation().getIncomplete());
    assertEquals(Phase.DONE, operation().getPhase());
    assertEquals("[[data], [wal]]", groups());
    assertEquals(1, Diagnoses.of(cluster).problems().size(), problems());
    assertContains(BackupPathsLabel.KEY + "=/srv/media=", incompleteProblems().getFirst());
    assertEquals(0, BackupCatalog.plan(cluster.snapshot()).getFailures());

    cluster.submit(label(spec, BackupPathsLabel.KEY, "/srv/media=off"));
    assertContains("=/srv/media=off," + PATH + "=", incompleteProblems().getFirst());
    cluster.submit(label(spec, BackupPathsLabel.KEY, "/srv/media=off," + PATH));
    assertEquals(List.of(), incompleteProblems());
    assertEquals("[[data], [wal, /srv/notes]]", groups());
    assertEquals(COMPLETE, backUpFinding(found).getMessage());
  }

  @Test
  void backupsExpireAndRestoreDespiteUndecidedData() {
    start(mounting(APP, "/home"));
    enable();
    assertTrue(status().getOperation().getIncomplete());
    String first = stateSnapshot.getId();
    for (int month = 0; month < 9; month++) {
      pass(Duration.ofDays(31));
      assertContains("login keys", backUp().getMessage());
    }
    assertFalse(repository.containsKey(first));

    beginRestore("data");
    install();
    assertEquals(Phase.DONE, operation().getPhase());
  }

  @Test
  void limitsApplyToWhatAPathAddsToItsLargestBackup() {
    start(mounting(APP, PATH));
    contents.setSizeBytes(8L << 30).setFiles(7);
    enable();
    contents.setSizeBytes(1).setFiles(2);
    backUpFinding(Result.FITS);

    PathCheck request =
        PathChecks.requests(cluster.snapshot()).getOrDefault(a, List.of()).getFirst();
    assertEquals(18L << 30, request.getBytesMax());
    assertEquals(500_007, request.getFilesMax());
  }

  @Test
  void pathThatOutgrowsTheLimitKeepsItsLastBackupForTheOperator() throws RejectedException {
    start(mounting(APP, PATH));
    enable();
    for (int month = 0; month < 9; month++) {
      pass(Duration.ofDays(31));
      assertContains("more than 10 GiB", backUpFinding(Result.TOO_LARGE).getMessage());
    }

    NodeId z = restoreAll();
    assertContains("swarm backup ls " + PATH, operation().getNotesList().toString());
    assertWaits("app", PATH + " was not restored");
    beginRestore(PATH);
    install();
    assertRunOn(z, "app");
  }

  @Test
  void pathThatItsNodeDidNotMeasureFailsAlone() {
    start(mounting(writing(APP, "wal"), PATH));
    enable();

    assertContains("could not measure", backUpFinding(Result.UNCHECKED).getMessage());
    assertEquals(
        List.of(PATH),
        BackupReport.failures(cluster.snapshot()).stream().map(VolumeBackup::getName).toList());
  }

  @Test
  void undecidedPathStaysUndecidedWhileItsNodeDoesNotAnswer() {
    start(mounting(APP, PATH));
    enable();
    backUpFinding(Result.TOO_LARGE);

    assertContains("more than 10 GiB", backUpFinding(Result.UNCHECKED).getMessage());
    assertEquals(COMPLETE, backUpFinding(Result.FITS).getMessage());
  }

  @Test
  void volumesThatShareOnlyAPathWithoutALabelCanBeSavedApart() {
    start(mounting(writing(APP, "one"), PATH));
    start(mounting(writing(replicated("other", 1), "two"), PATH));
    enable();

    List<VolumeBackup> group = BackupCoverage.groups(cluster.snapshot()).getLast();
    assertEquals(3, group.size());
    assertEquals("[[one], [two]]", names(BackupCoverage.requiredParts(cluster.snapshot(), group)));
  }

  @Test
  void pathAroundAnotherApplicationsDataNeedsADecision() {
    start(mounting(APP, PATH));
    start(mounting(replicated("browser", 1), "/srv"));
    enable();

    assertEquals("[[data], [/srv/notes]]", groups());
    assertContains("host path /srv on node a: it contains", backUp().getMessage());
  }

  @Test
  void clusterVolumeNeedsADecisionByAnyOfItsServices() {
    ServiceSpec spec =
        lastMount(writing(APP, "disk"), mount -> mount.setType(Mount.Type.CLUSTER).setTarget("/v"));
    cluster.submit(spec);
    enable();
    assertContains("cluster volume disk", backUp().getMessage());
    assertContains("=target:/v=off app", incompleteProblems().getFirst());

    cluster.submit(label(spec, BackupPathsLabel.KEY, "target:/v/=off"));
    cluster.submit(
        lastMount(
            writing(replicated("other", 1), "disk"), mount -> mount.setType(Mount.Type.CLUSTER)));
    assertEquals(COMPLETE, backUp().getMessage());
    assertContains("cluster volume disk", status().getNotCoveredList().toString());
  }

  static Stream<ServiceSpec> unsavable() {
    return Stream.of(
        lastMount(
            writing(APP, "nfs"),
            mount ->
                mount.getVolumeOptionsBuilder().getDriverConfigBuilder().putOptions("type", "nfs")),
        mounting(APP, "/srv/{{.Task.Slot}}"),
        label(mounting(APP, PATH), ProjectLabels.SHARED_PATHS, PATH),
        writing(replicated("app", 2), ""));
  }

  @ParameterizedTest
  @MethodSource("unsavable")
  void dataThatNoBackupCanSaveNeedsADecision(ServiceSpec writer) {
    ServiceSpec spec = lastMount(writer, mount -> mount.setTarget("/v"));
    cluster.submit(spec);
    cluster.run();
    enable();
    assertContains("service app writes", backUp().getMessage());
    assertContains("=target:/v=off app", incompleteProblems().getFirst());

    cluster.submit(label(spec, BackupPathsLabel.KEY, "target:/v=off"));
    assertEquals(COMPLETE, backUp().getMessage());
  }

  @Test
  void volumeThatItsNodeSkipsNeedsADecision() {
    start(writing(APP, "device"));
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    List<VolumeBackup> skipped =
        BackupCoverage.groups(cluster.snapshot()).getLast().stream()
            .map(one -> one.toBuilder().setMode(Mode.OFF).build())
            .toList();
    accept(steps().volumesSaved(skipped));
    accept(steps().stateSaved(cluster.now(), stateSnapshot, List.of()));

    assertContains(
        "volume device on node a: it has driver options", operation().getWork().getUndecided());
  }

  private BackupOperation backUpFinding(Result result) {
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    List<PathCheck> answers =
        PathChecks.requests(cluster.snapshot()).getOrDefault(a, List.of()).stream()
            .map(request -> request.toBuilder().setResult(result).build())
            .toList();
    accept(PathChecks.record(steps(), Map.of(a, answers)));
    return finishBackup();
  }

  /** Returns the successor of node a. */
  private NodeId restoreAll() throws RejectedException {
    loseAll(ContinueRestoreRequest.newBuilder().putNodeMap("a", "z"));
    node("x");
    node("y");
    NodeId z = node("z");
    replaceNodes();
    installAndResume();
    return z;
  }

  private List<String> incompleteProblems() {
    return problems().lines().filter(line -> line.startsWith("BackupIncomplete")).toList();
  }

  private static ServiceSpec mounting(ServiceSpec spec, String path) {
    return lastMount(bind(spec, path), mount -> mount.setTarget(path));
  }

  private void start(ServiceSpec spec) {
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.PAUSE));
    cluster.submit(spec);
    assertRunOn(a, spec.getAnnotations().getName());
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.ACTIVE));
  }

  private String groups() {
    return names(BackupCoverage.groups(cluster.snapshot()));
  }

  private static String names(List<List<VolumeBackup>> groups) {
    return groups.stream()
        .map(group -> group.stream().map(VolumeBackup::getName).toList())
        .toList()
        .toString();
  }
}
