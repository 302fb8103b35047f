package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupHistory;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupSummary;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the backups in repositories that the swarm has left. */
class BackupHistoryTest extends BackupScenario {
  private static final String FIRST = "s3:https://store/bucket";
  private static final String SECOND = "s3:https://store/second";

  private final Instant start = cluster.now();

  private void use(String url, String secret, String password) {
    pass(Duration.ofHours(1));
    EnableBackupsRequest.Builder request = request(url);
    request.getSettingsBuilder().getCredentialsBuilder().setS3SecretAccessKey(secret);
    accept(CONTROL.enable(request.build(), FRESH.toBuilder().setPassword(password).build()));
    save();
  }

  private void changeRepository(String secret) {
    enable();
    repository.clear();
    use(SECOND, secret, "second-password");
  }

  /** Restores the volume, and returns the URL and the keys that its node got. */
  private List<String> restoreAt(Instant at) {
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder().setName("data").setAt(Durations.toWire(at)).build()));
    BackupRepository used =
        VolumeRestores.jobs(
                cluster.snapshot(), operation(), operation().getWork().getRestoresList())
            .getFirst()
            .getRepository();
    accept(VolumeRestores.freeze(steps()));
    install();
    return List.of(used.getUrl(), used.getCredentials().getS3SecretAccessKey(), used.getPassword());
  }

  private List<String> locations() {
    return status().getBackupsList().stream().map(BackupSummary::getEarlierRepository).toList();
  }

  private int earlierRepositories() {
    return BackupCatalog.plan(cluster.snapshot()).getEarlierRepositoriesCount();
  }

  @Test
  void olderBackupIsReadWithTheKeysOfItsRepositoryAndIsNoDamage() {
    changeRepository("other-secret");
    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(List.of("", "", FIRST), locations());
    assertEquals(List.of(FIRST, "the-secret", "the-password"), restoreAt(start));
    assertEquals(List.of(SECOND, "other-secret", "second-password"), restoreAt(cluster.now()));
    assertFalse(status().toString().matches("(?s).*(-secret|-password).*"));
  }

  @Test
  void sharedCredentialsFollowARotation() {
    changeRepository("the-secret");
    use(SECOND, "rotated", "");
    use("s3:https://elsewhere/third", "third-secret", "third-password");
    assertEquals(List.of(FIRST, "rotated", "the-password"), restoreAt(start));
  }

  @Test
  void repositoryIsForgottenWithItsLastBackup() {
    changeRepository("other-secret");
    pass(Duration.ofDays(2));
    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(List.of("", ""), locations());
    assertEquals(0, earlierRepositories());
  }

  @Test
  void returnToARepositoryMakesItsBackupsCurrentAgain() {
    changeRepository("other-secret");
    use(FIRST, "new-secret", "the-password");
    assertEquals(List.of("", SECOND, ""), locations());
    assertEquals(List.of(FIRST, "new-secret", "the-password"), restoreAt(start));
  }

  @Test
  void recreatedRepositoryHasNoneOfItsFormerBackups() {
    changeRepository("other-secret");
    use(FIRST, "the-secret", "new-password");
    assertEquals(List.of("", SECOND), locations());
  }

  @Test
  void earlierRepositoriesAreLimitedAndDisablingForgetsThem() {
    for (int i = 0; i < 12; i++) {
      use(SECOND + i, "secret", "password");
    }
    assertEquals(10, earlierRepositories());
    assertEquals(11, locations().size());
    accept(BackupControl.disable());
    assertEquals(0, earlierRepositories());
    use(SECOND + 11, "secret", "password");
    assertEquals(List.of("", ""), locations());
  }

  @Test
  void listingOfARepositoryOmitsWhatExpiredAfterItsStateWasSaved() throws RejectedException {
    enable();
    backUp();
    pass(Duration.ofDays(2));
    backUp();
    Snapshot saved =
        SwarmRecovery.opened(savedState, stateSnapshot, BackupTargets.parse(recoveryFile));
    assertEquals(3, BackupReport.ofSaved(saved, "").getBackupsCount());
    BackupStatus listing =
        BackupReport.ofSaved(BackupHistory.withoutExpired(saved, repository), "data");
    assertEquals(status().getBackupsList(), listing.getBackupsList());
    assertEquals(2, listing.getVolumesCount());
  }
}
