package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.ForceNewCluster;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import org.junit.jupiter.api.Test;

/** Tests backups after {@code init --force-new-cluster}, whose original swarm may still run. */
class ForkedBackupTest extends BackupScenario {
  private void fork() {
    accept(BackupControl.forking(ForceNewCluster.alone(b.value())));
  }

  private static Decision<EnableBackupsResponse> enabling(String bucket, String file) {
    return CONTROL.enable(
        request("s3:https://store/" + bucket).setRecoveryFile(file).build(), FRESH);
  }

  @Test
  void forkNeverWritesToTheOriginalRepository() {
    enable();
    fork();
    assertTrue(BackupControl.due(cluster.snapshot()).isEmpty());
    assertContains("new repository", refusal(CONTROL.run(RunBackupRequest.getDefaultInstance())));
    assertContains("new repository", refusal(enabling("bucket", "")));
    accept(BackupControl.disable());
    assertContains("new repository", refusal(enabling("bucket", recoveryFile)));
    accept(enabling("second", ""));
    save();
    assertContains("new repository", refusal(enabling("bucket", recoveryFile)));
  }

  @Test
  void forkRejectsARepositoryThatTheOriginalCreatedLater() {
    ForkedBackupTest original = new ForkedBackupTest();
    fork();
    assertEquals("", problems());
    original.enable();
    assertContains("new repository", refusal(enabling("bucket", original.recoveryFile)));
  }

  @Test
  void eachForkHasAProblemUntilItHasItsOwnRepository() {
    enable();
    for (int round = 0; round < 2; round++) {
      fork();
      assertContains("BackupFailed run 'swarm backup enable'", problems());
      repository.clear();
      String file = cluster.accept(enabling("new" + round, "")).getRecoveryFile();
      save();
      accept(enabling("new" + round, file));
      save();
      assertEquals(Phase.DONE, backUp().getPhase());
      assertTrue(BackupControl.due(cluster.snapshot()).isPresent());
      assertEquals("", problems());
    }
  }

  @Test
  void runningBackupExpiresNothing() {
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    save();
    accept(steps().verified(BackupJobStatus.getDefaultInstance()));
    BackupSteps expiring = steps();
    fork();
    assertContains("has ended", refusal(expiring.expire(repository)));
  }

  @Test
  void runningEnableFailsAndLeavesNoKeys() {
    accept(
        CONTROL.enable(
            request("s3:https://store/bucket").build(),
            FRESH.toBuilder().setPassword("of-the-original").build()));
    fork();
    assertEquals(Phase.FAILED, operation().getPhase());
    assertFalse(
        cluster.accept(enabling("bucket", "")).getRecoveryFile().contains("of-the-original"));
  }

  @Test
  void lostManagersVolumeIsRestoredAfterTheRepositoryHasChanged() {
    enable();
    lose(a);
    fork();
    accept(enabling("second", ""));
    save();
    assertEquals("s3:https://store/second", status().getSettings().getRepository());
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));
    assertEquals(
        "s3:https://store/bucket",
        operation().getWork().getRestores(0).getBackup().getEarlierRepository());
  }
}
