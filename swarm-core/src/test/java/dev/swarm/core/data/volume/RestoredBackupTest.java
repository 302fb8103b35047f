package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.ChoiceBackups;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which backup a restore takes after an unfinished restore, or of an emptied volume. */
class RestoredBackupTest extends BackupScenario {
  private Instant good = Instant.EPOCH;
  private Instant ruined = Instant.EPOCH;

  private void deploy(ServiceSpec spec) {
    cluster.submit(
        with(spec, all -> all.getAnnotationsBuilder().putLabels(StackLabel.KEY, "shop")));
    cluster.run();
  }

  /** Takes a good backup, and a day later one in which these volumes have no files. */
  private void backUpTwice(String... emptied) {
    contents.setFiles(4);
    enable();
    good = cluster.now();
    pass(Duration.ofDays(1));
    emptyVolumes.addAll(List.of(emptied));
    backUp();
    ruined = cluster.now();
  }

  private static RestoreVolumeRequest.Builder named(String... names) {
    return RestoreVolumeRequest.newBuilder().addAllNames(List.of(names));
  }

  private void failToInstall(RestoreVolumeRequest.Builder request) {
    accept(CONTROL.restoreVolume(request.setAt(Durations.toWire(good)).build()));
    accept(VolumeRestores.freeze(steps()));
    accept(steps().fail("the disk is full"));
  }

  private List<VolumeRestore> restores() {
    return operation().getWork().getRestoresList();
  }

  private void assertPlanned(Instant backup, String... names) {
    assertEquals(List.of(names), restores().stream().map(VolumeRestore::getName).sorted().toList());
    for (VolumeRestore restore : restores()) {
      assertEquals(backup, Durations.toJava(restore.getBackup().getTakenAt()), restore.getName());
    }
  }

  private void assertRestores(
      RestoreVolumeRequest.Builder request, Instant backup, String... names) {
    accept(CONTROL.restoreVolume(request.build()));
    assertPlanned(backup, names);
    accept(steps().fail("cancelled"));
  }

  private void restoreSwarm() throws RejectedException {
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    node("x");
    replaceNodes();
  }

  private void nights(int count) {
    for (int night = 0; night < count; night++) {
      pass(Duration.ofDays(1));
      backUp();
    }
  }

  private void assertAdvises(Instant backup) {
    assertContains("(backup of " + backup.truncatedTo(ChronoUnit.SECONDS), problems());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyRepetitionUsesTheBackupOfTheUnfinishedRestore(boolean olderLevel) {
    if (olderLevel) {
      cluster.cluster(FeatureLevel.MINIMUM, 5);
    }
    deploy(writing(DB, "wal"));
    backUpTwice();
    failToInstall(named("data", "wal"));
    assertContains("swarm volume restore data --node a", operation().getMessage());

    assertRestores(named("data").setNode("a"), good, "data", "wal");
    assertContains("repeats the unfinished restore", operation().getNotesList().toString());
    assertRestores(named("wal"), good, "data", "wal");
    assertRestores(named("data", "wal"), good, "data", "wal");
    assertRestores(named().setStack("shop"), good, "data", "wal");
    assertRestores(named("data").setAt(Durations.toWire(ruined)), ruined, "data", "wal");
  }

  @Test
  void backupOfAnUnfinishedRestoreOutlastsItsOperationAndTheRetention() throws RejectedException {
    deploy(writing(DB, "wal"));
    backUpTwice();
    failToInstall(named("data", "wal"));
    nights(250);
    assertRestores(named("data").setNode("a"), good, "data", "wal");

    lose(a);
    assertAdvises(good);
    assertRestores(named("wal"), good, "data", "wal");
    restoreSwarm();
    assertPlanned(good, "data", "wal");
  }

  @Test
  void restoreWhoseBackupIsUnknownMustBeGivenOne() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    deploy(writing(DB, "wal"));
    backUpTwice();
    failToInstall(named("data", "wal"));
    for (int run = 0; run < 10; run++) {
      backUp();
    }
    assertContains("with --at", refusal(CONTROL.restoreVolume(named("data").build())));
  }

  @Test
  void volumeWithoutAGroupIsRepeatedUntilItsNextBackup() {
    backUpTwice();
    failToInstall(named("data"));
    assertRestores(named("data"), good, "data");
    assertRestores(named().setName("data").setNewName("copy"), ruined, "copy");
    nights(1);
    assertRestores(named("data"), cluster.now(), "data");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreThatIsFinishedOrAcceptedIsNotRepeated(boolean accepted) {
    deploy(writing(DB, "wal"));
    backUpTwice();
    failToInstall(named("data", "wal"));
    if (accepted) {
      accept(PathConflicts.resolve("data", a));
      accept(PathConflicts.resolve("wal", a));
    } else {
      beginRestore("data");
      install();
    }
    assertRestores(named("data", "wal"), ruined, "data", "wal");
  }

  @Test
  void unfinishedRestoreOfAPerNodeVolumeConcernsOnlyItsNode() {
    deploy(writing(replicated("web", 3), "files"));
    backUpTwice();
    failToInstall(named("files").setNode("b"));
    assertRestores(named("files").setNode("b"), good, "files");
    assertRestores(named("files").setFromNode("b"), good, "files");
    assertRestores(named("files").setNode("c"), ruined, "files");
  }

  @Test
  void emptiedVolumeIsAProblemAndKeepsItsLastFilesUntilItIsForgotten() {
    backUpTwice("data");
    String files =
        BackupCatalog.lastGood(cluster.snapshot(), "data").orElseThrow().getSnapshot().getId();
    assertContains("volume data on node a has become empty", operation().getNotes(0));
    nights(250);
    assertContains("--forget data", problems());
    assertRestores(named("data"), good, "data");

    backUp("data");
    assertEquals("", problems());
    assertRestores(named("data"), cluster.now(), "data");
    assertFalse(repository.containsKey(files));
  }

  @Test
  void onlyItsOwnDateSelectsTheBackupOfAnEmptiedVolume() {
    backUpTwice("data");
    assertRestores(named("data").setAt(Durations.toWire(ruined.plusSeconds(60))), good, "data");
    assertContains("without its earlier data", operation().getNotes(0));
    assertRestores(named().setName("data").setNewName("copy"), good, "copy");
    assertRestores(named("data").setAt(Durations.toWire(ruined)), ruined, "data");
  }

  @Test
  void emptiedVolumeThatComesAlongFromALostNodeDecidesForItsGroup() {
    deploy(writing(DB, "wal"));
    backUpTwice("wal");
    assertRestores(named("data"), ruined, "data");
    lose(a);
    assertAdvises(good);
    assertRestores(named("data"), good, "data", "wal");
    assertContains("has volume wal without its earlier data", operation().getNotes(0));
  }

  @Test
  void restoreOfTheSwarmGivesOnlyTheEmptiedVolumesGroupItsGoodBackup() throws RejectedException {
    deploy(writing(DB, "wal"));
    deploy(writing(replicated("web", 1), "files"));
    backUpTwice("wal");
    restoreSwarm();
    assertEquals(3, restores().size());
    for (VolumeRestore restore : restores()) {
      assertEquals(
          restore.getName().equals("files") ? ruined : good,
          Durations.toJava(restore.getBackup().getTakenAt()));
    }
  }

  @Test
  void emptiedVolumeGetsItsGoodBackupAfterItsNodeIsRemoved() {
    backUpTwice("data");
    lose(a);
    cluster.apply(new Change.RemoveService(service("db").id()));
    VolumeChanges.removed(cluster.snapshot(), "data", a).forEach(cluster::apply);
    cluster.apply(new Change.RemoveNode(a));
    nights(250);
    assertRestores(named("data"), good, "data");
  }

  @Test
  void volumeThatWasRecreatedWithoutFilesCountsAsEmptied() {
    backUpTwice();
    cluster.apply(new Change.RemoveService(service("db").id()));
    pass(Duration.ofDays(1));
    VolumeChanges.removed(cluster.snapshot(), "data", a).forEach(cluster::apply);
    deploy(DB);
    report(task("db").node(), "data", VolumeMark.newBuilder().setDataId(9).build());
    emptyVolumes.add("data");
    backUp();
    assertRestores(named("data"), ruined, "data");
  }

  @Test
  void warningAboutARecreatedVolumeAdvisesNoEmptiedBackup() {
    backUpTwice("data");
    emptyVolumes.clear();
    cluster.apply(new Change.RemoveService(service("db").id()));
    pass(Duration.ofDays(1));
    VolumeChanges.removed(cluster.snapshot(), "data", a).forEach(cluster::apply);
    deploy(DB);
    report(task("db").node(), "data", VolumeMark.newBuilder().setDataId(9).build());
    backUp();
    assertRestores(named("data"), cluster.now(), "data");
    assertContains("--at " + good.truncatedTo(ChronoUnit.SECONDS), operation().getNotes(0));
  }

  @Test
  void stackIsRefusedIfNoBackupHasAllItsVolumesWithTheirData() {
    deploy(DB);
    backUpTwice("data");
    deploy(writing(replicated("late", 1), "new"));
    nights(1);
    assertContains(
        "lacks its earlier data", refusal(CONTROL.restoreVolume(named().setStack("shop").build())));
  }

  /** The task starts without its data on another node, and writes new files there. */
  private void backUpAReplacement() {
    cluster.rescheduleAfter("5m");
    contents.setFiles(4);
    enable();
    good = cluster.now();
    lose(a);
    pass(Duration.ofHours(1));
    long started = Generations.absolute(cluster.snapshot(), cluster.snapshot().index());
    report(
        task("db").node(),
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(started).setBranch(started).build());
    backUp();
    assertTrue(status().getVolumes(0).getLacksEarlierData());
  }

  /** The operator accepts an empty replacement, and backs it up. Returns its node. */
  private NodeId acceptAndSaveAReplacement() {
    backUpAReplacement();
    NodeId replacement = task("db").node();
    cluster.state(a, Node.State.READY);
    accept(VolumeControl.resolve("data", NodeId.NONE));
    pass(Duration.ofHours(1));
    backUp();
    ruined = cluster.now();
    pass(Duration.ofHours(1));
    return replacement;
  }

  /** Like {@link #acceptAndSaveAReplacement}, and the operator then returns to the original. */
  private NodeId rejectASavedReplacement() {
    NodeId replacement = acceptAndSaveAReplacement();
    accept(PathConflicts.resolve("data", a));
    saveChoice();
    return replacement;
  }

  @Test
  void backupOfARejectedCopyIsNeitherTheLastNorTheDefault() {
    rejectASavedReplacement();
    assertEquals(good, Durations.toJava(status().getVolumes(0).getTakenAt()));
    assertEquals(cluster.now().plusSeconds(60), Durations.toJava(status().getNextAt()));
    assertRestores(named("data"), good, "data");
    assertContains("has a rejected copy of volume data", operation().getNotes(0));
    assertRestores(named("data").setAt(Durations.toWire(ruined)), ruined, "data");
    assertContains("has rejected", String.join(" ", operation().getNotesList()));
    lose(a);
    assertAdvises(good);
  }

  @Test
  void restoreAvoidsTheNodeOfACopyWithWritesOfItsOwn() {
    NodeId replacement = rejectASavedReplacement();
    lose(a);
    accept(CONTROL.restoreVolume(named("data").build()));
    assertEquals((replacement.equals(b) ? c : b).value(), restores().getFirst().getNodeId());
  }

  @Test
  void resolveDuringABackupRejectsItsSnapshotAndGetsOneMoreBackup() {
    backUpAReplacement();
    cluster.state(a, Node.State.READY);
    accept(VolumeControl.resolve("data", NodeId.NONE));
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    VolumeBackup.Builder saved = status().getVolumes(0).toBuilder().clearLacksEarlierData();
    saved.setTakenAt(Durations.toWire(cluster.now())).getSnapshotBuilder().setId("overtaken");
    accept(steps().volumesSaved(List.of(saved.build())));
    accept(VolumeControl.resolve("data", a));
    Instant savedAt = cluster.now();
    accept(steps().stateSaved(savedAt, contents.setId("state").build(), List.of()));
    pass(Duration.ofMinutes(10));
    accept(steps().fail("the store does not answer"));

    assertEquals(good, Durations.toJava(status().getVolumes(0).getTakenAt()));
    assertEquals(savedAt.plusSeconds(60), Durations.toJava(status().getNextAt()));
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    assertTrue(Durations.toJava(status().getNextAt()).isAfter(cluster.now()));
  }

  @Test
  void returnToARejectedCopyMakesItsBackupCountAgain() {
    NodeId replacement = rejectASavedReplacement();
    accept(VolumeControl.resolve("data", replacement));
    assertRestores(named("data"), ruined, "data");
  }

  @Test
  void restoreOfTheSwarmSkipsARejectedCopyIfTheChosenOneCouldNotBeSaved() throws RejectedException {
    rejectASavedReplacement();
    lose(a);
    backUp();
    restoreSwarm();
    assertPlanned(good, "data");
  }

  private String whyUnsaved() {
    return ChoiceBackups.failure(cluster.snapshot(), "data").map(Rejection::message).orElse("");
  }

  private boolean replyWaits() {
    return ChoiceBackups.isBeingSaved(cluster.snapshot(), "data");
  }

  @Test
  void restoreOfTheSwarmKeepsAnAcknowledgedChoice() throws RejectedException {
    acceptAndSaveAReplacement();
    accept(PathConflicts.resolve("data", a));
    assertTrue(replyWaits());
    assertContains("its backup is still running", whyUnsaved());
    saveChoice();
    assertFalse(replyWaits());
    assertEquals("", whyUnsaved());

    restoreSwarm();
    assertPlanned(good, "data");
    NodeId successor = new NodeId(restores().getFirst().getNodeId());
    installAndResume();
    assertRunOn(successor, "db");
  }

  @Test
  void restoreOfTheSwarmKeepsAnAcceptedReplacement() throws RejectedException {
    backUpAReplacement();
    Instant ofReplacement = cluster.now();
    pass(Duration.ofHours(1));
    accept(PathConflicts.resolve("data", NodeId.NONE));
    saveChoice();
    restoreSwarm();
    assertPlanned(ofReplacement, "data");
  }

  @Test
  void tasksWaitAfterARestoreOfTheSwarmIfOnlyTheRejectedCopyHasABackup() throws RejectedException {
    cluster.rescheduleAfter("5m");
    lose(a);
    pass(Duration.ofHours(1));
    enable();
    cluster.state(a, Node.State.READY);
    accept(PathConflicts.resolve("data", a));
    saveChoice();
    restoreSwarm();
    assertEquals(List.of(), restores());
    installAndResume();
    assertWaits("db", "data");
  }

  @Test
  void resolveThatChangesNoRestoreStartsNoBackup() {
    rejectASavedReplacement();
    String last = operation().getId();
    accept(PathConflicts.resolve("data", a));
    assertEquals(last, operation().getId());
    assertEquals("", whyUnsaved());
  }

  @Test
  void choiceThatCannotBeSavedIsInEffectAndFailsUntilABackupHasIt() {
    acceptAndSaveAReplacement();
    accept(PathConflicts.resolve("data", a));
    accept(steps().fail("the store does not answer"));
    assertFalse(replyWaits());
    assertContains("the store does not answer", whyUnsaved());
    assertContains("BackupFailed", problems());
    assertRunOn(a, "db");

    accept(PathConflicts.resolve("data", a));
    assertTrue(replyWaits());
    accept(steps().fail("the store does not answer"));
    pass(Duration.ofMinutes(1));
    accept(BackupControl.runIfDue());
    finishBackup();
    assertEquals("", whyUnsaved());
  }

  @Test
  void resolveReplacesABackupThatUploadsTheFirstSnapshotOfTheRejectedCopy() {
    cluster.rescheduleAfter("5m");
    enable();
    VolumeBackup.Builder saved = status().getVolumes(0).toBuilder();
    lose(a);
    pass(Duration.ofHours(1));
    cluster.state(a, Node.State.READY);
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    saved.setNodeId(task("db").node().value()).getSnapshotBuilder().setId("overtaken");
    accept(steps().volumesSaved(List.of(saved.build())));
    BackupSteps upload = steps();

    accept(PathConflicts.resolve("data", a));
    assertTrue(upload.current(cluster.snapshot()).isEmpty());
    assertTrue(replyWaits());
  }

  @Test
  void resolveDuringARestoreFailsAndLeavesItsChoiceToTheExtraBackup() {
    acceptAndSaveAReplacement();
    accept(CONTROL.restoreVolume(named().setName("data").setNewName("copy").build()));
    String restore = operation().getId();
    accept(PathConflicts.resolve("data", a));

    assertEquals(restore, operation().getId());
    assertFalse(replyWaits());
    assertContains("a restore", whyUnsaved());
    assertEquals(cluster.now().plusSeconds(60), Durations.toJava(status().getNextAt()));
  }

  @Test
  void restoreOfTheSwarmSkipsAReplacementThatStartedEmpty() throws RejectedException {
    backUpAReplacement();
    restoreSwarm();
    assertPlanned(good, "data");
    installAndResume();
    assertFalse(problems().contains("Volume"), problems());
  }

  @Test
  void removalOfAReplacementDoesNotAcceptItsLoss() {
    backUpAReplacement();
    cluster.apply(new Change.RemoveService(service("db").id()));
    Volumes.named(cluster.snapshot(), "data")
        .forEach(copy ->
            VolumeChanges.removed(cluster.snapshot(), "data", copy.node()).forEach(cluster::apply));
    assertRestores(named("data"), good, "data");
  }
}
