package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.ForceNewCluster;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.progress.BackupProgress;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RestoreVolumeRequest;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests when the settings of {@code backup enable} and {@code backup update} take effect. */
class BackupSettingsTest extends BackupScenario {
  private static Decision<EnableBackupsResponse> update(Consumer<BackupSettings.Builder> change) {
    EnableBackupsRequest.Builder request = EnableBackupsRequest.newBuilder();
    change.accept(request.getSettingsBuilder());
    return CONTROL.enable(request.build(), FRESH.toBuilder().setPassword("unused").build());
  }

  private static void newKey(BackupSettings.Builder settings) {
    settings.getCredentialsBuilder().setS3SecretAccessKey("new-secret");
  }

  private BackupSettings stored() {
    return BackupCatalog.plan(cluster.snapshot()).getTarget().getSettings();
  }

  private String keyOfJobs() {
    return BackupSteps.job(cluster.snapshot(), operation())
        .getRepository()
        .getCredentials()
        .getS3SecretAccessKey();
  }

  private void assertRestoresWithNewKey() {
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));
    assertEquals("new-secret", keyOfJobs());
  }

  @Test
  void failedVolumeFailsTheCommandButBackupsAreEnabled() {
    lose(a);
    enable();
    Progress outcome = BackupProgress.of(status().getOperation());
    assertEquals(Progress.State.FAILED, outcome.getState());
    assertContains("backups are enabled, but", outcome.getMessage());
    assertContains("VolumeBackupFailed", problems());
    assertFalse(
        BackupControl.due(cluster.snapshot())
            .orElseThrow()
            .isAfter(cluster.now().plusSeconds(3600)));
  }

  @Test
  void defaultImageIsStoredAsSuchAndNodesGetItsName() {
    enable();
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));

    assertEquals("default", stored().getImage());
    assertEquals(
        DefaultImage.RESTIC.reference(),
        BackupSteps.job(cluster.snapshot(), operation()).getRepository().getImage());
  }

  @Test
  void enableStoresNewKeysAfterANodeIsLost() {
    enable();
    lose(a);
    EnableBackupsRequest.Builder request = request(stored().getRepository());
    newKey(request.getSettingsBuilder());
    accept(CONTROL.enable(request.build(), FRESH));
    save();
    assertRestoresWithNewKey();
  }

  @Test
  void backupInANewRepositoryListsNoSnapshotOfTheOldOne() {
    enable();
    lose(a);
    accept(BackupControl.disable());
    accept(CONTROL.enable(request("s3:https://store/second").build(), FRESH));
    save();
    assertFalse(BackupCatalog.latest(cluster.snapshot()).orElseThrow().getVolumes(0).hasSnapshot());
  }

  @Test
  void updateChangesOneSettingWithoutTheStoreOrABackup() {
    enable();
    BackupSettings before = stored();
    pass(Duration.ofHours(2));
    accept(update(settings -> settings.setKeepWeekly(0)));
    EnableBackupsResponse response =
        cluster.accept(update(settings -> settings.setSchedule("0 * * * *")));
    assertEquals(Phase.DONE, response.getOperation().getPhase());
    assertEquals(recoveryFile, response.getRecoveryFile());
    assertEquals(before.toBuilder().setKeepWeekly(0).setSchedule("0 * * * *").build(), stored());
    assertTrue(BackupControl.due(cluster.snapshot()).orElseThrow().isAfter(cluster.now()));
  }

  @Test
  void updateStoresOnlyKeysThatWorkAlsoForAReadOnlyRepository() {
    enable();
    lose(a);
    accept(BackupControl.forking(ForceNewCluster.alone(b.value())));
    accept(update(BackupSettingsTest::newKey));
    assertEquals("new-secret", keyOfJobs());
    accept(steps().fail("access denied"));
    assertEquals("the-secret", keyOfJobs());
    assertEquals(
        recoveryFile.replace("the-secret", "new-secret"),
        cluster.accept(update(BackupSettingsTest::newKey)).getRecoveryFile());
    accept(steps().updated());
    assertTrue(BackupCatalog.isReadOnly(cluster.snapshot()));
    assertRestoresWithNewKey();
  }

  @Test
  void invalidUpdatesAreRejected() {
    assertContains("not enabled", refusal(update(BackupSettingsTest::newKey)));
    enable();
    assertContains("schedule", refusal(update(settings -> settings.setSchedule("often"))));
    assertContains(
        "another repository",
        refusal(
            CONTROL.enable(
                request("").setRecoveryFile(recoveryFile.replace("bucket", "other")).build(),
                FRESH)));
  }
}
