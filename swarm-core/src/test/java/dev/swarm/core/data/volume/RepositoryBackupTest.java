package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.operation.backup.RepositoryIdentity;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.report.preview.StackSummaries;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.RemedyAction;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.StackSummary;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.RemoveServiceRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepositoryBackupTest extends BackupScenario {
  private List<VolumeBackup> backupsOfData() {
    return BackupReport.status(cluster.snapshot(), "data").getVolumesList();
  }

  private void nights(int count) {
    for (int night = 0; night < count; night++) {
      pass(Duration.ofDays(1));
      backUp();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/srv/backups",
        "rest:https://store/",
        "s3:https://id:secret@store/bucket",
        "s3:https://store",
        "sftp:-oProxyCommand=x@host:path",
        "sftp:me@-oProxyCommand=x:path",
        "sftp://me:secret@host/path"
      })
  void unsupportedRepositoriesAreRejectedWithoutBeingQuoted(String url) {
    String refusal = refusal(CONTROL.enable(request(url).build(), FRESH));
    assertContains("the repository must be like", refusal);
    assertFalse(refusal.contains("secret"));
  }

  @Test
  void credentialsAreRequiredAlsoInARecoveryFile() {
    EnableBackupsRequest.Builder request = request("s3:store/bucket");
    request.getSettingsBuilder().clearCredentials();
    assertContains("AWS_ACCESS_KEY_ID", refusal(CONTROL.enable(request.build(), FRESH)));
    assertContains(
        "--known-hosts", refusal(CONTROL.enable(request("sftp:me@host:path").build(), FRESH)));
    enable();
    assertThrows(
        RejectedException.class, () -> BackupTargets.parse(recoveryFile.replace("the-secret", "")));
    assertFalse(
        assertThrows(
                RejectedException.class,
                () -> BackupTargets.parse(recoveryFile.replace("\"the-password\"", "the-password")))
            .toString()
            .contains("the-password"));
  }

  @Test
  void nodesNeverGetTheStateKeyAndClientsGetNoSecret() {
    enable();
    backUp();
    String job =
        BackupSteps.job(cluster.snapshot(), operation())
            .toByteString()
            .toString(StandardCharsets.ISO_8859_1);
    assertTrue(job.contains("the-password") && !job.contains("the-state-key"));
    assertFalse(status().toByteString().toString(StandardCharsets.ISO_8859_1).contains("the-"));
  }

  @Test
  void failedEnableKeepsTheEarlierSettingsAndItsKeysForARetry() throws RejectedException {
    enable();
    BackupTarget other = FRESH.toBuilder().setPassword("second").build();
    accept(CONTROL.enable(request("s3:https://other/bucket").build(), other));
    accept(steps().fail("the store is unreachable"));
    assertEquals(Phase.FAILED, operation().getPhase());
    assertEquals("s3:https://store/bucket", status().getSettings().getRepository());
    assertEquals(1, backupsOfData().size());
    String file =
        cluster
            .accept(CONTROL.enable(request("s3:https://other/bucket").build(), FRESH))
            .getRecoveryFile();
    assertEquals("second", BackupTargets.parse(file).getRepository().getPassword());
  }

  @Test
  void disableForgetsTheSecretsAndTheRecoveryFileBringsTheBackupsBack() {
    enable();
    accept(BackupControl.disable());
    assertFalse(
        BackupCatalog.plan(cluster.snapshot())
            .toByteString()
            .toString(StandardCharsets.ISO_8859_1)
            .contains("the-"));
    accept(CONTROL.enable(request("s3:other/bucket").setRecoveryFile(recoveryFile).build(), FRESH));
    assertTrue(RepositoryIdentity.hasMoved(operation()), "no repository may be created there");
    String mismatch =
        RepositoryIdentity.mismatch(cluster.snapshot(), operation(), "").orElseThrow();
    assertContains("another repository", mismatch);
    accept(steps().fail(mismatch));
    EnableBackupsRequest.Builder again =
        request("s3:https://store/bucket").setRecoveryFile(recoveryFile);
    again.getSettingsBuilder().clearCredentials();
    assertEquals(
        recoveryFile,
        cluster
            .accept(CONTROL.enable(again.build(), FRESH.toBuilder().setPassword("new").build()))
            .getRecoveryFile());
    save();
    assertEquals(2, backupsOfData().size());
  }

  @Test
  void repeatedRequestStartsOneOperation() {
    enable();
    var run = new BackupControl("request").run(RunBackupRequest.getDefaultInstance());
    assertEquals(cluster.accept(run), cluster.accept(run));
    assertContains("is running", refusal(CONTROL.run(RunBackupRequest.getDefaultInstance())));
  }

  @Test
  void volumesOfOneTaskAreOneGroupAndLabelsSelectTheMode() {
    cluster.submit(
        labelled(
            writing(
                labelled(writing(writing(replicated("app", 1), "one"), "two"), "live"), "three"),
            "off"));
    cluster.run();
    assertEquals(
        List.of("[data PAUSE]", "[one PAUSE, two LIVE]"),
        BackupCoverage.groups(cluster.snapshot()).stream()
            .map(group ->
                group.stream().map(one -> one.getName() + " " + one.getMode()).toList().toString())
            .toList());
    enable();
    assertContains("volume three on node", status().getNotCovered(0));
  }

  @Test
  void nodeCannotPassAnAnswerWithoutASnapshotForASuccess() {
    List<VolumeBackup> asked = BackupCoverage.groups(cluster.snapshot()).getFirst();
    assertContains(
        "malformed",
        BackupCoverage.results(
                asked, BackupJobStatus.getDefaultInstance(), cluster.now(), cluster.now())
            .getFirst()
            .getError());
  }

  @Test
  void retentionKeepsDailyWeeklyAndMonthlyBackupsAndNothingElse() {
    enable();
    repository.put("of a failed run", true);
    repository.put("of a restored copy of the swarm", false);
    nights(250);
    List<Long> ages =
        status().getBackupsList().stream()
            .map(
                one -> Duration.between(Durations.toJava(one.getTakenAt()), cluster.now()).toDays())
            .toList();
    assertEquals(List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L), ages.subList(0, 7));
    assertTrue(ages.size() <= 17 && ages.getLast() > 120 && ages.getLast() < 156, ages::toString);
    assertEquals(2 * ages.size() + 1, repository.size());
    assertTrue(repository.containsKey("of a restored copy of the swarm"));
  }

  @Test
  void downNodeIsAProblemAndItsVolumeKeepsItsLastBackup() {
    cluster.submit(
        ServiceSpecFixtures.with(
            DB,
            spec -> spec.getAnnotationsBuilder().putLabels("dev.swarm.reschedule-after", "never")));
    enable();
    String last = backupsOfData().getFirst().getSnapshot().getId();
    lose(a);
    nights(250);
    assertContains("incomplete", operation().getMessage());
    assertContains("VolumeBackupFailed", problems());
    assertContains("swarm volume restore data", problems());
    assertTrue(repository.containsKey(last));
    assertEquals(last, status().getVolumes(0).getSnapshot().getId());
  }

  @Test
  void removedVolumeKeepsItsLastBackupUntilItIsForgotten() {
    enable();
    accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service("db").id().value()).build()));
    accept(new VolumeControl("data", a).removed());
    nights(250);
    assertEquals(1, backupsOfData().size());
    backUp("data");
    assertEquals(List.of(), backupsOfData());
    assertEquals(status().getBackupsCount(), repository.size());
  }

  @Test
  void backupsOfAnEmptyReplacementNeverDisplaceTheGoodOne() {
    enable();
    String good = backupsOfData().getFirst().getSnapshot().getId();
    lose(a);
    pass(Duration.ofHours(1));
    report(
        task("db").node(),
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(99).setBranch(99).build());
    nights(250);
    assertContains("swarm volume restore data", problems());
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));
    assertEquals(good, operation().getWork().getRestores(0).getBackup().getSnapshot().getId());
  }

  @Test
  void backupOfAnEmptyReplacementCostsNoGoodBackupItsDay() {
    cluster.rescheduleAfter("5m");
    enable();
    nights(3);
    List<String> good = backupsOfData().stream().map(one -> one.getSnapshot().getId()).toList();
    lose(a);
    pass(Duration.ofHours(1));
    long started = Generations.absolute(cluster.snapshot(), cluster.snapshot().index());
    report(
        task("db").node(),
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(started).setBranch(started).build());
    assertEquals(Phase.DONE, backUp().getPhase());
    beginRestore("data");
    install();
    nights(3);
    assertEquals(4, good.size());
    assertTrue(repository.keySet().containsAll(good));

    nights(250);
    assertTrue(good.stream().noneMatch(repository::containsKey));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void healthNamesTheBackupThatARestoreUsesAfterASecondLoss(boolean acceptsLoss) {
    cluster.rescheduleAfter("5m");
    enable();
    VolumeBackup good = backupsOfData().getFirst();
    lose(a);
    pass(Duration.ofHours(1));
    long started = Generations.absolute(cluster.snapshot(), cluster.snapshot().index());
    report(
        task("db").node(),
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(started).setBranch(started).build());
    assertEquals(Phase.DONE, backUp().getPhase());
    VolumeBackup wanted = acceptsLoss ? backupsOfData().getFirst() : good;
    if (acceptsLoss) {
      accept(PathConflicts.resolve("data", NodeId.NONE));
    } else {
      beginRestore("data");
      install();
    }
    lose(task("db").node());

    assertContains(
        "(backup of " + Instant.ofEpochSecond(wanted.getTakenAt().getSeconds()), problems());
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));
    assertEquals(
        wanted.getSnapshot().getId(),
        operation().getWork().getRestores(0).getBackup().getSnapshot().getId());
  }

  @Test
  void failureIsAProblemAndIsRetriedTwice() {
    enable();
    for (int attempt = 1; attempt <= 3; attempt++) {
      cluster.advanceTime(
          Duration.between(cluster.now(), BackupControl.due(cluster.snapshot()).orElseThrow()));
      accept(BackupControl.runIfDue());
      accept(steps().fail("the store is unreachable"));
      assertEquals(
          attempt < 3 ? 1 : 22,
          Duration.between(cluster.now(), BackupControl.due(cluster.snapshot()).orElseThrow())
              .toHours());
    }
    assertContains("BackupFailed", problems());
    pass(Duration.ofDays(2));
    assertContains("BackupOld", problems());
    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals("", problems());
  }

  @Test
  void failedRunShowsOnTheProjectUntilTheNextBackup() {
    cluster.submit(ServiceSpecFixtures.label(DB, StackLabel.KEY, "shop"));
    enable();
    cluster.advanceTime(
        Duration.between(cluster.now(), BackupControl.due(cluster.snapshot()).orElseThrow()));
    accept(BackupControl.runIfDue());
    accept(steps().fail("the store is unreachable"));

    StateReport states = ObjectStates.of(cluster.snapshot(), cluster.now());
    StackSummary shop = StackSummaries.list(cluster.snapshot(), states, cluster.now()).getStacks(0);
    assertEquals(StackSummary.State.DEGRADED, shop.getState());
    assertTrue(shop.getBackupFailed());
    assertContains("the store is unreachable", shop.getReasons(0));
    assertEquals(RemedyAction.Kind.RUN_BACKUP, states.getProblems(0).getActions(0).getKind());

    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(
        ObjectState.State.RUNNING,
        ObjectStates.of(cluster.snapshot(), cluster.now()).getStacks(0).getState());
  }

  @Test
  void deletedSnapshotsAreDamage() {
    enable();
    repository.remove(backupsOfData().getFirst().getSnapshot().getId());
    assertContains("1 of its snapshots were deleted", backUp().getMessage());
    assertContains("BackupDamaged", problems());
  }

  @Test
  void swarmThatWasRestoredFromAFileDoesNotContinueAnOldOperationOrStartABackup() {
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    assertFalse(steps().predatesRestore(cluster.snapshot()));
    cluster.restore(cluster.snapshot(), new NodeId("manager"));
    assertTrue(steps().predatesRestore(cluster.snapshot()));
    accept(steps().fail("the swarm was restored"));
    accept(Restoration.finish(List.of()));
    assertContains("new repository", refusal(CONTROL.run(RunBackupRequest.getDefaultInstance())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cache-{{.Node.Hostname}}", "cache-{{ .Node.ID }}"})
  void labelOfAVolumeThatIsNamedAfterItsNodeAppliesToThatVolumeOnly(String cache) {
    cluster.submit(
        labelled(lastMount(writing(DB, "cache"), mount -> mount.setSource(cache)), "off"));
    cluster.run();
    assertEquals(
        List.of("data"),
        BackupCoverage.groups(cluster.snapshot()).stream()
            .flatMap(List::stream)
            .map(VolumeBackup::getName)
            .toList());
  }

  private String tagOfNextRun(Snapshot state, String randomId) {
    var verdict =
        CONTROL
            .run(RunBackupRequest.getDefaultInstance())
            .decide(state, new Decision.Context(cluster.now(), state.index() + 1, () -> randomId));
    Decision<BackupOperation> decided = (draft, context) -> verdict;
    accept(decided);
    return BackupSteps.job(cluster.snapshot(), operation()).getTag();
  }

  @Test
  void rolledBackManagerOwnsTheRemainsOfItsFailedRunsButNoLaterBackup() {
    enable();
    backUp();
    Snapshot disk = cluster.snapshot();
    String original = tagOfNextRun(disk, "first");
    accept(steps().fail("the store is unreachable"));
    assertNotEquals(original, tagOfNextRun(cluster.snapshot(), "retry"));
    assertTrue(isOwnTag(original));
    accept(steps().fail("the store is unreachable"));
    assertNotEquals(original, tagOfNextRun(disk, "rolled-back"));
    assertFalse(isOwnTag(original));
  }

  private boolean isOwnTag(String tag) {
    BackupJob job = BackupSteps.job(cluster.snapshot(), operation());
    return job.getTag().equals(tag) || job.getEarlierTagsList().contains(tag);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void uploadThatEndsAfterTheNextCleanUpIsRemovedLater(boolean wholeRunFailed) {
    enable();
    String tag = tagOfNextRun(cluster.snapshot(), "timed-out");
    if (wholeRunFailed) {
      accept(steps().fail("no progress"));
    } else {
      lose(a);
      assertContains("incomplete", finishBackup().getMessage());
    }
    backUp();

    repository.put("late", isOwnTag(tag));
    backUp();
    assertFalse(repository.containsKey("late"));
  }

  @Test
  void onlyTheTagsOfTheLastFailedRunsOutlastACleanUp() {
    enable();
    for (int run = 0; run < 120; run++) {
      assertTrue(isOwnTag(tagOfNextRun(cluster.snapshot(), "failed" + run)));
      accept(steps().fail("no progress"));
    }
    assertTrue(isOwnTag("failed0"));
    backUp();
    assertEquals(10, BackupCatalog.plan(cluster.snapshot()).getEarlierSeriesCount());
    String complete = tagOfNextRun(cluster.snapshot(), "complete");
    finishBackup();
    assertFalse(isOwnTag(complete));
  }

  /** The clone keeps the tags from before the copy, so the original must not use them again. */
  @Test
  void cloneKeepsWhatTheOriginalSavesAfterTheCopy() {
    enable();
    Snapshot disk = cluster.snapshot();
    String ofOriginal = tagOfNextRun(disk, "original");
    accept(steps().fail("the store is unreachable"));
    assertNotEquals(ofOriginal, tagOfNextRun(disk, "clone"));
    finishBackup();
    repository.put("of-the-original", isOwnTag(ofOriginal));
    backUp();
    assertTrue(repository.containsKey("of-the-original"));
  }

  @Test
  void deletedSnapshotThatTheOperatorPutsBackIsNeverForgotten() {
    enable();
    String id = backupsOfData().getFirst().getSnapshot().getId();
    String tag = BackupSteps.job(cluster.snapshot(), operation()).getTag();
    repository.remove(id);
    backUp();
    repository.put(id, isOwnTag(tag));
    assertEquals(Phase.DONE, backUp().getPhase());
    assertTrue(repository.containsKey(id));
    repository.remove(backupsOfData().getLast().getSnapshot().getId());
    assertContains("1 of its snapshots were deleted", backUp().getMessage());
  }

  @Test
  void volumeThatIsForgottenRightAfterItsRemovalExpiresWithItsBackup() {
    enable();
    accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service("db").id().value()).build()));
    accept(new VolumeControl("data", a).removed());
    backUp("data");
    assertEquals(1, backupsOfData().size());
    nights(2);
    assertEquals(List.of(), backupsOfData());
  }

  @Test
  void backupWithoutAPushedImageIsAProblemUntilOneIsComplete() {
    lostImages = List.of("shop-web");
    enable();
    assertContains("BackupFailed", problems());
    assertEquals(Phase.FAILED, backUp().getPhase());
    assertContains("BackupFailed", problems());
    lostImages = List.of();
    backUp();
    assertEquals("", problems());
  }
}
